import type { SqlValue } from '@dbcluster/protocol'
import { type Chance, pick } from '../chance.js'

/** Texts are made of these. */
const PIECES = [
  ...['\ufeff', '\ufeff', '\ufeffid', '\0', '\ufffd', '\uffff', '\u2028', '\u{1f600}', '\u{10ffff}', 'é', '漢', 'a'],
  ...[
    "'",
    "''",
    '"',
    '\\',
    '\\r',
    '\\u0000',
    '\r',
    '\n',
    '\r\n',
    '\t',
    '\x1a',
    '\x7f',
    ' ',
    ';',
    '--',
    '/*',
    '?',
    ':a',
  ],
  ...['null', 'true', '[1]', '{"a":1}', '{"$blob":0}', '{"$blob":"AAE="}', '{"$int":"1"}', ',9007199254740993]', '$&'],
  ...["x'00'", "X'ff'", "x''", '00ff', '0x10', 'AAE='],
  ...['2024-02-29', '2024-01-01 10:00:00', '2024-01-01T10:00:00+02:00', 'now', 'next week', 'random()', 'Inf'],
]
/** Columns for numbers convert these. They stand alone: versions of SQLite round long decimal texts differently. */
const NUMERIC_TEXTS = ['', '0', '-0', '007', ' 5', '1.5', '1e3', '5.0', '9007199254740993', '-9223372036854775808']

const INTEGERS = [
  ...[0, -0, 1, -1, 7, 2 ** 31, -(2 ** 31) - 1, 2 ** 32, 1_700_000_000, 2 ** 53 - 1, 1 - 2 ** 53],
  ...[2n ** 53n, 2n ** 53n + 1n, -(2n ** 53n) - 1n, 10n ** 18n, 2n ** 63n - 2n, 2n ** 63n - 1n, -(2n ** 63n)],
]

const REALS = [
  // SQLite 3.45 misses the last bit of these when it reads them as decimal numbers.
  ...[85.4182525100126, -1.422118770364204e134],
  ...[0.1, 0.1 + 0.2, 1 / 3, -1.5, 1 + Number.EPSILON, 2 ** 52 - 0.5, 1e-7, 1e-20, 1e21, 1e23, 1.2345678901234567e300],
  ...[Number.MAX_VALUE, -Number.MAX_VALUE, Number.MIN_VALUE, -Number.MIN_VALUE, 2 ** -1022, 2 ** -1022 - 2 ** -1074],
]

/** A text that UTF-8 can hold. */
export const edgeText = (chance: Chance): string => {
  if (chance.happens(0.15)) return pick(chance, NUMERIC_TEXTS)
  const text = Array.from({ length: pick(chance, [1, 1, 2, 4]) }, () => pick(chance, PIECES)).join('')
  return chance.happens(0.02) ? `${text}.`.repeat(chance.integer(300, 3_000)) : text
}

/** A text with half of a surrogate pair, which every API must refuse. */
export const brokenText = (chance: Chance): string => pick(chance, ['\ud83d', 'a\ude00', '\ude00\ud83d', '\ud83da'])

const randomBytes = (chance: Chance, length: number): Uint8Array =>
  Uint8Array.from({ length }, () => chance.integer(0, 255))

const edgeBlob = (chance: Chance): Uint8Array =>
  chance.happens(0.4)
    ? Uint8Array.from(Buffer.from(edgeText(chance)))
    : randomBytes(chance, pick(chance, [0, 1, 2, 3, 16, 16, 300, 9_000]))

/**
 * Infinities are left out, and whole reals below 1e21. The API takes the small ones for integers, and JavaScript clients write
 * the large ones as integers.
 */
const edgeReal = (chance: Chance): number => {
  if (chance.happens(0.5)) return pick(chance, REALS)
  const real = chance.happens(0.5)
    ? new DataView(randomBytes(chance, 8).buffer).getFloat64(0)
    : chance.integer(1, 2 ** 31) / chance.integer(1, 2 ** 20)
  return Number.isFinite(real) && (!Number.isInteger(real) || Math.abs(real) >= 1e21) ? real : 0.5
}

const edgeInteger = (chance: Chance): number | bigint => pick(chance, INTEGERS)

/**
 * A value of any storage class.
 * @param withReals false for a value that becomes a text: versions of SQLite write reals with different digits
 */
export const edgeValue = (chance: Chance, withReals = true): SqlValue => {
  const kinds = [edgeText, edgeText, edgeText, edgeInteger, edgeInteger, edgeBlob]
  if (chance.happens(0.05)) return null
  return pick<(chance: Chance) => SqlValue>(chance, withReals ? [...kinds, edgeReal, edgeReal] : kinds)(chance)
}
