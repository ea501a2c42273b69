import { sql } from '../syntax/rewrites.js'
import type { Tree } from '../syntax/tree.js'
import type { Expression } from './expressions.js'
import { GIVES_TEXT } from './operators.js'
import type { Position } from './positions.js'
import type { Statement } from './statement.js'

/*
 * SQLite 3.53 writes a REAL as a text with up to 17 digits, older versions with 15. An index that holds such texts would be wrong
 * for one of them. So indexes, generated columns and CHECK constraints are stored with 15 digits for all versions.
 */

/** Types of columns that are meant for REALs. A DATETIME or JSON column has the affinity NUMERIC too, but holds texts. */
const REAL_TYPE = /real|floa|doub|\bnum|\bdec|money/i
const TEXT_TYPE = /char|clob|text/i

/** What people apply to numbers on purpose. The other functions that take a text are mostly applied to texts. */
const JOINS_TEXTS = /^(?:\|\||concat|concat_ws)$/
const TAKES_TEXTS =
  /^(?:(?:NOT )?(?:LIKE|GLOB)|hex|instr|length|lower|[lr]?trim|octet_length|replace|substr|substring|upper)$/
const TAKES_JSON = /^jsonb?_(?:array|insert|object|quote|replace|set)$/

/** The declared type of the column that a token names. */
export type ColumnTypes = (at: number) => string | undefined

/** Makes the REALs that an expression of a definition turns into texts have 15 digits. */
export class RealDigits {
  readonly #statement: Statement
  readonly #isReal: (tree: Tree, at: number) => boolean
  readonly #mayBeReal: (tree: Tree, at: number) => boolean

  constructor(statement: Statement, typeAt: ColumnTypes) {
    this.#statement = statement
    this.#isReal = (tree, at) =>
      tree.type(at) === 'number'
        ? /^[\d_]*[.e]/i.test(tree.text(at))
        : /^(?:julianday|round)$/.test(tree.name(at)) ||
          REAL_TYPE.test(tree.keyword(at - 1) === 'AS' ? tree.name(at) : (typeAt(at) ?? ''))
    this.#mayBeReal = (tree, at) =>
      /^(?:|any)$/i.test(typeAt(at) ?? 'none') || tree.text(at) === '->>' || tree.name(at) === 'json_extract'
  }

  /** Looks at the operands of one expression. */
  visit({ kind, name, operands }: Expression): void {
    const joins = kind === 'cast' ? TEXT_TYPE.test(name) : JOINS_TEXTS.test(name)
    const isFormat = /^(?:printf|format)$/.test(name)
    const format =
      isFormat && operands[0] ? this.#statement.text(operands[0], /^(?:[^%]|%[-\d.]{0,20}[sqQw%])*$/) : undefined
    const texts = /^substr/.test(name) ? operands.slice(0, 1) : operands
    if (!joins && format === undefined && !TAKES_TEXTS.test(name) && !TAKES_JSON.test(name)) return
    for (const operand of texts) this.#fix(operand, joins, TAKES_JSON.test(name))
  }

  /** The affinity of a generated column makes a text of its value. */
  visitValue(value: Expression, { type = '' }: Position): void {
    if (TEXT_TYPE.test(type)) this.#fix(value, true, false)
  }

  #fix(value: Expression, isStrict: boolean, isJson: boolean): void {
    const statement = this.#statement
    const { kind, name } = value
    const isNoReal =
      kind === 'cast'
        ? !REAL_TYPE.test(name)
        : name === '||' ||
          (kind === 'call' && (GIVES_TEXT.test(name) || TAKES_TEXTS.test(name) || TAKES_JSON.test(name)))
    const count = statement.count(value, this.#isReal) + (isStrict ? statement.count(value, this.#mayBeReal) : 0)
    if (isNoReal || count === 0) return
    const digits = sql`printf('%!.15g',${value})`
    const text = isJson ? sql`json(replace(${digits},'Inf','9.0e+999'))` : digits
    statement.replace(value, sql`(iif(typeof(${value})='real',${text},${value}))`)
  }
}
