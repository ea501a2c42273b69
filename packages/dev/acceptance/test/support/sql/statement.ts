/** A value with its storage class: a bigint is an INTEGER, and a number is a REAL. */
export type Value = null | bigint | number | string | Uint8Array

/** One statement with its arguments. */
export interface Statement {
  /** Its parameters are written as `?1`, `?2`, … for the places in {@link values}. */
  readonly sql: string
  readonly values?: readonly Value[]
  /** How the parameters are spelled when it is sent. @default '?' */
  readonly spelling?: '?' | '?N' | ':' | '@' | '$'
}

/** A statement as it is sent. */
export interface BoundStatement {
  readonly sql: string
  /** In the order of SQLite's numbers. */
  readonly args: readonly Value[]
  /** The names of the arguments, without their first character. Undefined for positional ones. */
  readonly names: readonly string[] | undefined
}

/** What a statement returned and changed. */
export interface Result {
  readonly columns: readonly string[]
  /** The declared types of the columns. Undefined if the API has none. */
  readonly types: readonly (string | null)[] | undefined
  readonly rows: readonly (readonly Value[])[]
  readonly changes: number
  /** 0 unless the statement inserted a row. */
  readonly rowid: bigint
}

/** Why a statement failed. */
export interface Failure {
  readonly code: string
  readonly message: string
}

/** How a statement ended. */
export type Outcome = Result | Failure

/** Whether a statement failed. */
export const isFailure = (outcome: Outcome | undefined): outcome is Failure =>
  outcome !== undefined && 'code' in outcome

const TEXT_OR_PARAMETER = /'[^']*'|\?(\d+)/g

/** Spells the parameters of a statement. Values that its text does not use are left out. */
export const bindStatement = ({ sql, values = [], spelling = '?' }: Statement): BoundStatement => {
  const used: number[] = []
  const spelled = sql.replace(TEXT_OR_PARAMETER, (text, digits: string | undefined) => {
    if (digits === undefined) return text
    const place = Number(digits) - 1
    if (spelling === '?' || !used.includes(place)) used.push(place)
    if (spelling === '?') return '?'
    return `${spelling === '?N' ? '?' : `${spelling}v`}${used.indexOf(place) + 1}`
  })
  const isNamed = used.length > 0 && !spelling.startsWith('?')
  const names = isNamed ? used.map((_, at) => `v${at + 1}`) : undefined
  return { sql: spelled, args: used.map((place) => values[place] ?? null), names }
}

/** A value as SQL writes it. Values of different storage classes never have the same literal. */
export const literalOf = (value: Value): string => {
  if (value === null) return 'NULL'
  if (typeof value === 'bigint') return String(value)
  if (typeof value === 'string') return `'${value.replaceAll("'", "''")}'`
  if (typeof value !== 'number') return `x'${Buffer.from(value).toString('hex')}'`
  if (!Number.isFinite(value)) return value > 0 ? '9e999' : '-9e999'
  return /[.e]/.test(String(value)) ? String(value) : `${value}.0`
}

/** A statement for a report, with invisible characters as escapes. */
export const showStatement = (statement: Statement): string => {
  const { sql, args } = bindStatement(statement)
  return visible(args.length === 0 ? `${sql};` : `${sql}; -- with ${args.map(literalOf).join(', ')}`)
}

/** Replaces all but printable ASCII by escapes. */
export const visible = (text: string): string =>
  text.replace(/[^ -~]/g, (char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`)
