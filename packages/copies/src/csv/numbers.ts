/** The character before the fraction of a number. */
export type DecimalMark = '.' | ','

export const MARKS: readonly DecimalMark[] = ['.', ',']

/** A number of a file. */
export interface WrittenNumber {
  /** As JavaScript reads it: `-1234.50`. */
  readonly plain: string
  /** It has neither a fraction nor an exponent. */
  readonly isWhole: boolean
  /** It has separators between its thousands. */
  readonly isGrouped: boolean
}

const pattern = (mark: string, other: string): RegExp =>
  new RegExp(
    `^([-+−]?)(\\d*|[1-9]\\d{0,2}([${other}'’ \\u00a0\\u202f])\\d{3}(?:\\3\\d{3})*)(?:[${mark}](\\d${mark === '.' ? '*' : '+'}))?([eE][-+]?\\d+)?$`,
  )
const PATTERNS: Readonly<Record<DecimalMark, RegExp>> = { '.': pattern('.', ','), ',': pattern(',', '.') }

/** Longer texts are no numbers. */
const NUMBER_MAX_CHARS = 400

/** Reads `1,234.5` or `1.234,5`. @returns undefined for a text that is no number with this mark */
export const readNumber = (text: string, mark: DecimalMark): WrittenNumber | undefined => {
  const found = text.length > NUMBER_MAX_CHARS ? null : PATTERNS[mark].exec(text)
  if (found === null) return undefined
  const [, sign, whole = '', group, fraction, exponent = ''] = found
  if (whole === '' && !fraction) return undefined
  const digits = group === undefined ? whole : whole.replaceAll(group, '')
  return {
    plain: `${sign === '' || sign === '+' ? '' : '-'}${digits}${fraction === undefined ? '' : `.${fraction}`}${exponent}`,
    isWhole: fraction === undefined && exponent === '',
    isGrouped: group !== undefined,
  }
}

/** Whether SQLite can store these digits as an integer. */
export const fitsInteger = (digits: string): boolean =>
  digits.length < 19 || BigInt.asIntN(64, BigInt(digits)) === BigInt(digits)

/** The value for SQLite: a bigint for an INTEGER, a number for a REAL. */
export const numberValue = ({ plain, isWhole }: WrittenNumber): bigint | number =>
  isWhole && fitsInteger(plain) ? BigInt(plain) : Number(plain)

/**
 * Whether digits are rather a code than a number: a postal code with a leading zero, a telephone number, an id with more digits
 * than spreadsheets and JavaScript keep, `12E3`, or the rank `3.`.
 */
export const isCode = (text: string, { plain, isWhole }: WrittenNumber): boolean =>
  /^-?0\d|^\+[\d ]+$|^\d+e\d+$|\.$/i.test(text) ||
  plain.replace(/e.*|^[-0.]+|\./gi, '').length > (isWhole ? 15 : 17) ||
  !Number.isFinite(Number(plain)) ||
  losesDigits(plain)

/** A REAL keeps each number with so many digits. */
export const SAFE_DIGITS = 15
/** The most digits that `toPrecision` gives. */
const PRECISION_MAX = 100
/** As SQLite writes it. */
const INFINITY = /^-?9\.0e\+999$/

/** The digits of a number, without the zeros around them. */
export const digitsOf = (plain: string): string => plain.replace(/e.*|^[-0.]+|\./gi, '').replace(/0+$/, '')

/** Whether a REAL gives other digits back. A program that writes a REAL uses its shortest form, or rounds it. */
export const losesDigits = (plain: string): boolean => {
  const real = Number(plain)
  if (!Number.isFinite(real)) return !INFINITY.test(plain)
  const digits = plain.length > SAFE_DIGITS || real === 0 ? digitsOf(plain) : ''
  if (digits.length <= SAFE_DIGITS) return real === 0 && digits !== ''
  return (
    digits !== digitsOf(String(real)) && digits !== digitsOf(real.toPrecision(Math.min(digits.length, PRECISION_MAX)))
  )
}
