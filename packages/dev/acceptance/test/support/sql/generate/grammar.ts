import type { Value } from '../statement.js'

const words = (text: string): string[] => text.trim().split(/\s+/)
const texts = (...list: string[]): string[] => list.map((text) => `'${text}'`)
const bytes = (...list: string[]): Uint8Array[] => list.map((hex) => Uint8Array.from(Buffer.from(hex, 'hex')))

/** Values of each kind. They are written as literals, or sent as arguments. */
export const VALUES: Readonly<Record<string, readonly Value[]>> = {
  small: [0n, 1n, 1n, 2n, 3n, 5n, -1n, -2n],
  integer: [
    ...[0n, 1n, 2n, 7n, 10n, 42n, -1n, -7n, 255n, 2024n, 1_700_000_000n, 2n ** 31n, -(2n ** 31n) - 1n],
    ...[2n ** 53n - 1n, 2n ** 53n + 1n, -(2n ** 53n) - 1n, 10n ** 18n, 2n ** 63n - 1n, -(2n ** 63n)],
  ],
  shortReal: [0.5, 1.5, -1.5, 2.5, -0.25, 5, -3, 0, 100, 1234.125],
  number: [
    ...[0.1, 0.1 + 0.2, 1 / 3, 2.675, -0.7, 19.99, 85.4182525100126, 2460000.5, 1 + Number.EPSILON, 2 ** 52 - 0.5],
    ...[1e-7, 1e15, 1e20, -1e20, 1e21, 1.5e300, Number.MAX_VALUE, Number.MIN_VALUE, Infinity, -Infinity],
  ],
  text: [
    ...[
      '',
      'a',
      'A',
      'abc',
      'Abc',
      'b c',
      ' a ',
      'a,b',
      "it's",
      '"q"',
      '\\',
      '%',
      'a_c',
      '--',
      ';',
      '?1',
      ':v1',
      'a\nb',
    ],
    ...['é', 'É', '漢字', '\u{1f600}', '\ufeffid', 'a\0b', 'null', 'true', "x'00'", 'random()', 'next week', 'Inf'],
    ...['0', '7', '007', ' 5', '-3', '1.5', '5.0', '1e3', '12abc', '0x10', '9007199254740993', '2024-02-29', '[1]'],
  ],
  blob: bytes('', '00', '61', '616263', '3132', 'ff', '00ff61', '7b7d'),
  time: [
    ...[
      '2024-02-29',
      '2023-12-31',
      '2021-01-03',
      '2024-01-31 10:00:00',
      '2024-12-30T23:59:59.999Z',
      '1969-12-31 23:59',
    ],
    ...[
      '2024-01-01T10:00:00+02:00',
      '2024-03-31 01:30:00.5',
      '0001-01-01',
      '9999-12-31',
      '12:30',
      '2023-02-31',
      'soon',
    ],
  ],
  json: [
    ...['{"a":1,"b":[1,2,{"c":null}]}', '{"2024":5,"a":"x","0":"zero"}', '[1,2,3]', '[]', '{}', '[[1,2],["a",1.5]]'],
    ...['{"a":{"b":true},"a b":2,"a.b":3}', '{"a":9007199254740993,"b":"\\u00e9\\n"}', '"a"', '5', 'null', '{a:1,}'],
  ],
}

/**
 * How each kind of expression is built. `{kind}` stands for another expression. A kind also has its {@link VALUES}, and the
 * columns of that kind. No kind that can become text holds a REAL with many digits.
 */
export const RULES: Readonly<Record<string, readonly string[]>> = {
  any: [
    ...words('{number} {number} {number} {plain} {plain} {time} {json} {column} {column} {column} NULL +{column}'),
    ...[
      'coalesce({any}, {any})',
      'nullif({any}, {any})',
      'iif({bool}, {any}, {any})',
      'max({number}, {text})',
      '{subquery}',
    ],
    ...[
      'CASE WHEN {bool} THEN {any} ELSE {any} END',
      'CASE {any} WHEN {any} THEN {any} END',
      'ifnull({column}, {any})',
    ],
  ],
  plain: [
    ...words('{text} {text} {text} {integer} {integer} {blob} {shortReal} {time} {notReal} NULL'),
    ...['({json} ->> {label})', 'json_extract({json}, {path})', 'substr({plain}, {small}, {small})', 'unhex({text})'],
    ...['CAST({plain} AS BLOB)', 'coalesce({plain}, {plain})', 'iif({bool}, {plain}, {plain})', 'zeroblob({small})'],
  ],
  text: [
    ...[
      '({plain} || {plain})',
      'upper({plain})',
      'lower({plain})',
      'trim({plain})',
      'rtrim({plain}, {text})',
      'hex({plain})',
    ],
    ...[
      'quote({plain})',
      'typeof({any})',
      'CAST({plain} AS TEXT)',
      "replace({text}, 'a', {text})",
      'char(97, {small} + 233)',
    ],
    ...[
      'concat({plain}, {plain})',
      "concat_ws('-', {plain}, {plain})",
      "printf('%d:%5s', {integer}, {text})",
      '"no column"',
    ],
    ...["format('%.2f', {modest})", "printf('%,d', {integer})", 'json_type({json}, {path})', '({json} -> {label})'],
    ...['strftime({format}, {time})', 'strftime({format}, {time}, {modifier})', 'timediff({time}, {time})'],
  ],
  integer: [
    ...['{bool}', '{small}', 'length({plain})', 'octet_length({plain})', 'instr({plain}, {plain})', 'unicode({text})'],
    ...[
      'CAST({any} AS INTEGER)',
      '({integer} % {small})',
      '({integer} & {integer})',
      '({small} << {small})',
      '(~{integer})',
    ],
    ...[
      'sign({any})',
      'unixepoch({time})',
      'json_array_length({json})',
      'json_valid({text})',
      '0x1F',
      'TRUE',
      '{count}',
    ],
  ],
  number: [
    ...[
      '{integer}',
      '{integer}',
      '{shortReal}',
      '({number} + {number})',
      '({number} - {any})',
      '({number} * {number})',
    ],
    ...[
      '({number} / {number})',
      '({any} / 2)',
      '({number} % {number})',
      '(- {number})',
      'abs({number})',
      'round({number})',
    ],
    ...['round({modest}, {small})', 'CAST({any} AS REAL)', 'CAST({any} AS NUMERIC)', 'min({number}, {number})'],
    ...['julianday({time})', "unixepoch({time}, 'subsec')", '{math}', '{math}'],
  ],
  // Libraries of mathematics differ in the last bit, so such results are rounded.
  math: [
    ...[
      'floor({any})',
      'floor({number})',
      'ceil({number})',
      'ceiling({any})',
      'trunc({number})',
      'mod({number}, {number})',
    ],
    ...['pi()', 'sqrt(2)', 'pow(2, 10)', 'degrees({modest})', 'radians({modest})', 'round({curve}({modest}), 6)'],
  ],
  curve: words('sqrt ln log log2 log10 exp sin cos tan atan tanh asinh'),
  modest: ['(({integer} % 100) / 8.0)', '{shortReal}', '{small}'],
  bool: [
    ...['({column} {compare} {any})', '({column} {compare} {any})', '({any} {compare} {any})', '({column} IS NULL)'],
    ...['({column} IS NOT NULL)', '({number} > {small})', '({bool} AND {bool})', '({bool} OR {bool})', '(NOT {bool})'],
    ...['({any} BETWEEN {any} AND {any})', '({column} IN ({any}, {any}))', '({any} NOT IN ({any}, {any}))', '{exists}'],
    ...[
      '({plain} LIKE {pattern})',
      "({plain} NOT LIKE {pattern} ESCAPE '\\')",
      "({plain} GLOB '[a-c1]*')",
      '({any} IS TRUE)',
    ],
    ...['({text} = {text} COLLATE NOCASE)', '(({any}, {any}) < ({any}, {any}))', '({time} < {time})', '{member}'],
  ],
  compare: ['=', '=', '<>', '<', '<=', '>', '>=', 'IS', 'IS NOT', 'IS DISTINCT FROM'],
  pattern: [...texts('a%', '%c', '_', '%', 'A_C', '%1%', 'é', 'a\\_c'), '{text}'],
  time: [
    ...['date({time})', 'datetime({time})', 'time({time})', 'date({time}, {modifier})', 'datetime({time}, {modifier})'],
    ...['datetime({time}, {modifier}, {modifier})', "datetime({integer}, 'unixepoch')", "datetime({integer}, 'auto')"],
    ...['date({column})', "date({time}, {small} || ' days')"],
  ],
  modifier: texts(
    ...['+1 day', '-3 hours', '+1 month', '-1 year', '+90 minutes', '+1.5 seconds', 'start of month', 'start of year'],
    ...['start of day', 'weekday 0', 'weekday 3', 'subsec', '+0001-02-03', '+01:30', 'floor', 'ceiling', 'never'],
  ),
  format: texts('%Y-%m-%d', '%H:%M:%f', '%s', '%j %w', '%W', '%Y', '%F %T', '%e %k %I%p', '%u', '%G-%V', '%U', '%%'),
  json: [
    ...[
      'json({json})',
      'json_array({element}, {element})',
      "json_object('a', {element}, 'b', {element})",
      'json_quote({text})',
    ],
    ...['json_set({json}, {path}, {element})', 'json_insert({json}, {path}, {element})', 'json_remove({json}, {path})'],
    ...[
      'json_replace({json}, {path}, {element})',
      'json_patch({json}, {json})',
      '({json} -> {label})',
      'json(jsonb({json}))',
    ],
  ],
  element: words('{text} {integer} {shortReal} NULL json({json})'),
  path: texts('$', '$.a', '$.a', '$.b', '$.a.b', '$[0]', '$[1]', '$[#-1]', '$[#]', '$.b[2].c', '$."a b"', '$.2024'),
  label: [...texts('a', 'b', '2024', '0', 'a b', 'a.b', '[0]'), ...words('{path} {path} {path} 0 1 -1 {small}')],
  // Two values of these kinds are equal only if they are the same, so it does not matter which of them a query keeps.
  distinct: ['CAST({plain} AS TEXT) COLLATE BINARY', 'CAST({any} AS INTEGER)', '{bool}', 'typeof({any})'],
  now: [
    ...words("CURRENT_TIMESTAMP CURRENT_DATE CURRENT_TIME datetime('now') datetime() unixepoch() julianday('now')"),
    ...["date('now', '+1 day')", "strftime('%Y-%m-%dT%H:%M:%fZ', 'now')", "strftime('%s')", "unixepoch('subsec')"],
    ...["datetime('now', 'subsec')", 'datetime("now")', "datetime('NOW', 'localtime')", 'datetime({maybeNow})'],
    ...["datetime({maybeNow}, '+1 day')", "iif({bool}, date('now'), NULL)"],
  ],
  maybeNow: ["coalesce({time}, 'now')", "iif({bool}, 'now', '2024-02-29')", "('n' || 'ow')"],
  random: ['random()', 'abs(random() % 100)', 'randomblob(4)', 'lower(hex(randomblob(16)))', 'hex(randomblob(2))'],
  // Conditions that use the clock or chance, and are true all the same.
  surely: [
    ...[
      "(datetime('now') > '2025')",
      '(unixepoch() > 1700000000)',
      "(CURRENT_DATE = date('now'))",
      '(length(randomblob(3)) = 3)',
    ],
    ...["(julianday('now') - julianday('now', '-1 day') = 1)", "(typeof(random()) = 'integer')"],
  ],
}

/** Kinds that have no value of their own end in these. */
export const ENDS: Readonly<Record<string, readonly string[]>> = {
  any: words('{column} {column} {column} {integer} {number} {text} {blob} {time} {shortReal} NULL'),
  plain: words('{text} {text} {integer} {blob} {shortReal} {notReal}'),
  bool: ['({column} {compare} {small})', '({column} {compare} {text})', '({column} IS NOT NULL)'],
}
