import { asReal, type SqlArgument } from '@dbcluster/protocol'

/** An expression of `a` and `b`, and their values. Each `a` meets each `b`. */
export type Case = readonly [expression: string, a?: readonly SqlArgument[], b?: readonly SqlArgument[]]

const BLOB = Uint8Array.of(0x61, 0x31)
const FRACTIONS = [0.5, -0.5, 1.5, -1.5, 2.5, 0.49999999999999994, -0.2, 1e-300, 10.3, -123.456, 2 ** 51 + 0.5]
const SMALL = [null, 0, 7, -7, asReal(0), asReal(-3), ...FRACTIONS, '5', ' -5.5 ', '1e2', '5.0', '5x', '', BLOB]
const LARGE = [2n ** 53n + 1n, 2n ** 63n - 1n, -(2n ** 63n), 1e19, -1e300, Infinity, -Infinity, '9223372036854775808']
const NUMBERS = [...SMALL, ...LARGE]
const TEXTS = [null, '', 'a', 'a1', 'b%', 'a\0b', 12, BLOB]

const DOCUMENTS = ['{"2024":5,"a":{"1":[1,2]},"-1":3,"1.5":4,"a b":6}', '[1,[2,3],{"0":4}]', '7', null]
const KEYS = [null, 0, 1, -1, -3, -4, 2 ** 32, -(2 ** 32) - 1, '2024', '1', '-1', 'a', 'a b', '$.a', '[1]', 1.5]

const days = (from: string, count: number): readonly string[] =>
  Array.from({ length: count }, (_, at) => new Date(Date.parse(from) + at * 86_400_000).toISOString().slice(0, 10))
const NEW_YEARS = [2019, 2020, 2022, 2024, 2026].flatMap((year) => days(`${year}-12-27`, 13))
const ODD_TIMES = [null, 'junk', '2023-02-31', '2024-01-31 24:00', '2024-03-31T23:30+02:00', 2460340.5, '9999-12-31']
const MONTH_ENDS = [
  ...['2023-01', '2024-01', '2024-02', '2024-03', '2024-12'].flatMap((at) => days(`${at}-27`, 6)),
  ...ODD_TIMES,
]
const LAST_MOMENTS = [
  '2024-12-31 23:59:59.999999',
  '2024-12-31T23:59:59.9995Z',
  '10:00:58.99949',
  '10:00:58.999',
  2460340.9999,
]

/** What the versions and builds of SQLite compute differently, or what only some of them have. */
export const CASES: readonly Case[] = [
  ...['floor', 'ceil', 'ceiling', 'trunc', 'degrees', 'radians'].map((name): Case => [`${name}(a)`, NUMBERS]),
  ['FLOOR /* down */ (ceil(a) / 2.0) + "trunc"(a)', SMALL],
  ['mod(a, b)', SMALL.slice(0, -8), [null, 0, 2, -3, 0.1, 2.5, -0.007, '3', 'x', 1e300, Infinity]],
  ['mod(a, 10)', [...SMALL, 2n ** 53n + 1n, Infinity]],
  ['pi() * a', [2]],
  ['sqrt(2) + pow(2, 0.5) * ln(abs(-10)) - log(2, 8)'],
  ['sqrt(-1)'],
  ['exp(1000)'],
  [String.raw`unistr('\u00e9\0000x') || unistr_quote('a') || soundex('Robert')`],
  [`json_pretty(json_object('a', json_array(1)))`],
  [`json_array(json_array_insert('[1]', '$[0]', 2))`],
  ['a -> b', DOCUMENTS, KEYS],
  ['a ->> b', DOCUMENTS, KEYS],
  [`a -> 'a' -> '1' ->> -1`, DOCUMENTS],
  [`'' || a ->> ('20' || '24')`, DOCUMENTS],
  [`a ->> "2024"`, DOCUMENTS],
  ['a LIKE b', TEXTS, ['a%', null, BLOB]],
  ['a NOT LIKE b', TEXTS, ['a%', null, BLOB]],
  [`a GLOB b OR NOT a LIKE 'a!%' ESCAPE '!' AND like('a_', a) = 0`, TEXTS, ['b*', BLOB]],
  [`1 = a LIKE 1`, [1, BLOB]],
  [`b BETWEEN 0 AND 2 AND CASE WHEN a COLLATE NOCASE LIKE 'A%' THEN 1 END IS NOT NULL`, TEXTS, [1]],
  [`(SELECT count(*) FROM (SELECT a AS "like") WHERE "like" LIKE 'a%')`, TEXTS],
  [`strftime('%G-W%V %g %U %%V %u', a)`, [...NEW_YEARS, ...ODD_TIMES]],
  [`strftime("%V", a, '+1 day')`, NEW_YEARS.slice(0, 9)],
  [`strftime('%V %q', a)`, ['2024-01-01']],
  [`datetime(a, b, 'floor')`, MONTH_ENDS, ['+1 month', '-1 MONTHS', '+1 year', '+11 months', '+3 days', null]],
  [`date(a, '+1 month', 'FLOOR', '+1 month', 'floor', '+1 day')`, MONTH_ENDS],
  [`date(a, 'floor')`, MONTH_ENDS],
  [`datetime(a, '+1 month', b)`, MONTH_ENDS, ['ceiling', 'start of month']],
  [`unixepoch(a) || datetime(a, '+1 day', 'subsec') || timediff(a, '2024-01-01')`, LAST_MOMENTS],
  ['iif(a, b)', [0, 1, null], [2]],
  [`if(a = 1, 'one', a = 2, 'two', b)`, [1, 2, 3], ['many']],
  [`concat_ws(', ', a, b, a)`, TEXTS, TEXTS],
  [`concat_ws(NULL, a)`, ['a']],
  [`(SELECT json_group_object(k, 1) FROM (SELECT a AS k UNION ALL SELECT 'k'))`, [null, 'a']],
  [`(SELECT json_group_object(k, 1) FILTER (WHERE 1 OR 0) FROM (SELECT a AS k UNION ALL SELECT 'k'))`, [null, 'a']],
  [`substr('abcdef', a, b)`, [2, -2, null, '3'], [2, 2 ** 32 + 1, 1e30, null]],
  ['round(1.55, a)', [1, 2 ** 32 + 1]],
  [`replace(a, b, 'x')`, [1, 'a1', null, BLOB], ['', '1']],
  [`printf('%d%% %*.0f %.f %.2f', 1, 4, a, a, a)`, [null, 0.5, 1.5, 2.5, -2.5, 2.4, -0.4, '3.5', 7]],
  ['1_000 + 0x1_0 + 1_0.2_5'],
  ['85.4182525100126'],
]
