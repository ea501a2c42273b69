import { callAt } from '../determinism/calls.js'
import type { Source } from '../determinism/source.js'
import { refusal } from '../refusals.js'
import type { TokenRange } from '../split.js'

/** An expression, with the parentheses around it. */
export interface Expression extends TokenRange {
  /** `result` is a result column without an alias, and `table` a table-valued function. */
  readonly kind: 'literal' | 'parameter' | 'column' | 'call' | 'table' | 'cast' | 'operation' | 'result' | 'other'
  /** The function, the column or the type of a CAST in lower case; an operator in upper case, such as `NOT LIKE`. */
  readonly name: string
  /** The token of a literal, parameter or column; the first token of other kinds. */
  readonly at: number
  readonly operands: readonly Expression[]
}

/**
 * Visits the expressions in a part of a statement, each after its operands. It passes over all other tokens, and over syntax errors:
 * SQLite reports those.
 * @throws DbClusterError `SQL_TOO_LARGE` for expressions that are nested hundreds deep
 */
export const visitExpressions = (source: Source, range: TokenRange, visit: (found: Expression) => void): Expression =>
  new Reader(source, visit).whole(range)

/** A pair of parentheses counts twice. SQLite 3.45 takes fewer than 100 pairs. */
const DEPTH_MAX = 1_000

const words = (text: string): ReadonlySet<string> => new Set(text.split(' '))

const CLAUSES = words('SELECT RETURNING FROM WHERE GROUP HAVING ORDER LIMIT UNION INTERSECT EXCEPT SET VALUES')
const KEYWORDS = words('ALL AND AS DEFAULT DELETE DISTINCT ELSE INSERT INTO JOIN ON OR THEN UPDATE USING WHEN')
const BEFORE_ITEM = words('SELECT RETURNING DISTINCT ALL FROM JOIN SET')

/** Binary and postfix operators, from the weakest (https://sqlite.org/lang_expr.html#operators). */
const LEVELS = [
  'OR',
  'AND',
  'NOT',
  '= == <> != IS IN LIKE GLOB MATCH REGEXP BETWEEN ISNULL NOTNULL',
  '< <= > >=',
  '& | << >>',
  '+ -',
  '* / %',
  '|| -> ->>',
  'COLLATE',
]
const LEVEL_OF = new Map(LEVELS.flatMap((names, level) => names.split(' ').map((name) => [name, level] as const)))
const NOT = 2
const EQUALITY = 3

class Reader {
  readonly #source: Source
  readonly #visit: (found: Expression) => void
  #depth = 0

  constructor(source: Source, visit: (found: Expression) => void) {
    this.#source = source
    this.#visit = visit
  }

  /** The one expression that fills a range, or else `other`. */
  whole({ from, end }: TokenRange): Expression {
    const source = this.#source
    let last: Expression | undefined
    let clause = ''
    this.#descend()
    for (let at = from; at < end; ) {
      const keyword = source.keyword(at)
      if (CLAUSES.has(keyword)) clause = keyword
      if (this.#isKeyword(at, from) || (keyword !== '' && last?.end === at)) {
        at += 1
        continue
      }
      const isItem = source.type(at - 1) === 'comma' || BEFORE_ITEM.has(source.keyword(at - 1))
      if (isItem && clause === 'SET') at = (source.type(at) === 'lparen' ? source.close(at) : at) + 2
      const found = isItem && clause === 'FROM' ? this.#primary(at, end, 'table') : this.#expression(at, end, 0)
      if (found !== undefined && isItem && (clause === 'SELECT' || clause === 'RETURNING')) this.#result(found, end)
      last = found ?? last
      at = found?.end ?? at + 1
    }
    this.#depth -= 1
    return last?.from === from && last.end === end
      ? last
      : { kind: 'other', name: '', at: from, from, end, operands: [] }
  }

  #descend(): void {
    if (++this.#depth <= DEPTH_MAX) return
    throw refusal('SQL_TOO_LARGE', 'the expressions are nested too deep', 'split the statement into several')
  }

  /** BY and WITH may be names elsewhere. */
  #isKeyword(at: number, from: number): boolean {
    const keyword = this.#source.keyword(at)
    if (keyword === 'BY') return ['ORDER', 'GROUP'].includes(this.#source.keyword(at - 1))
    if (keyword === 'WITH') return at === from || this.#source.type(at - 1) === 'semicolon'
    return CLAUSES.has(keyword) || KEYWORDS.has(keyword)
  }

  #result(column: Expression, end: number): void {
    const source = this.#source
    const keyword = source.keyword(column.end)
    const isSeparator = source.type(column.end) === 'comma' || source.type(column.end) === 'semicolon'
    if (column.end >= end || isSeparator || CLAUSES.has(keyword) || keyword === 'ON')
      this.#found('result', '', column, [column])
  }

  #expression(from: number, end: number, minLevel: number): Expression | undefined {
    this.#descend()
    let left = this.#unary(from, end)
    while (left !== undefined && left.end < end) {
      const longer = this.#operation(left, end, minLevel)
      if (longer === undefined) break
      left = longer
    }
    this.#depth -= 1
    return left
  }

  #operation(left: Expression, end: number, minLevel: number): Expression | undefined {
    const source = this.#source
    const isNegated = source.keyword(left.end) === 'NOT'
    const at = isNegated ? left.end + 1 : left.end
    const operator = source.type(at) === 'operator' ? source.text(at) : source.keyword(at)
    const name = isNegated ? `NOT ${operator}` : operator
    const level = LEVEL_OF.get(name === 'NOT NULL' ? 'NOTNULL' : operator) ?? -1
    if (level < minLevel || (isNegated && level !== EQUALITY)) return undefined
    const made = (last: number, ...right: Expression[]): Expression =>
      this.#found('operation', name, { from: left.from, end: last }, [left, ...right])
    if (operator.endsWith('NULL')) return made(at + 1)
    if (operator === 'COLLATE') return made(Math.min(end, at + 2))
    let next = at + 1
    if (operator === 'IS' && source.keyword(next) === 'NOT') next += 1
    if (operator === 'IS' && source.keyword(next) === 'DISTINCT') next += 2
    const right =
      operator === 'IN'
        ? this.#primary(next, end, 'table')
        : this.#expression(next, end, operator === 'BETWEEN' ? NOT : level + 1)
    if (right === undefined) return undefined
    const hasThird = level === EQUALITY && source.keyword(right.end) === (operator === 'BETWEEN' ? 'AND' : 'ESCAPE')
    const third = hasThird ? this.#expression(right.end + 1, end, level + 1) : undefined
    return third === undefined ? made(right.end, right) : made(third.end, right, third)
  }

  #unary(from: number, end: number): Expression | undefined {
    const source = this.#source
    const name = source.keyword(from) || source.text(from)
    if (from >= end || !['NOT', '-', '+', '~'].includes(name)) return this.#primary(from, end, 'call')
    const operand = this.#expression(from + 1, end, name === 'NOT' ? NOT : LEVELS.length)
    return operand && this.#found('operation', name, { from, end: operand.end }, [operand])
  }

  #primary(from: number, end: number, kind: 'call' | 'table'): Expression | undefined {
    const source = this.#source
    const type = source.type(from)
    const keyword = source.keyword(from)
    const one = { from, end: from + 1 }
    if (from >= end || CLAUSES.has(keyword) || KEYWORDS.has(keyword)) return undefined
    if (type === 'lparen') return this.#group(from, end)
    if (type === 'variable') return this.#found('parameter', '', one)
    const isString = type === 'string' && source.type(from + 1) !== 'dot'
    if (isString || type === 'number' || type === 'blob' || keyword === 'NULL') return this.#found('literal', '', one)
    if (type !== 'word' && type !== 'quoted' && type !== 'string') return undefined
    if (keyword === 'CASE') return this.#case(from, end)
    if (keyword === 'EXISTS' && from + 1 < end && source.type(from + 1) === 'lparen') {
      return this.#found('operation', keyword, { from, end: this.#group(from + 1, end).end })
    }
    let at = from
    while (at + 2 < end && source.type(at + 1) === 'dot') at += 2
    const column = { kind: 'column', name: source.name(at), at, from, end: at + 1, operands: [] } as const
    return (source.keyword(from - 1) === 'AS' ? undefined : this.#call(from, end, kind)) ?? column
  }

  #group(open: number, end: number): Expression {
    const close = Math.min(end, this.#source.close(open))
    return { ...this.whole({ from: open + 1, end: close }), from: open, end: Math.min(end, close + 1) }
  }

  #case(from: number, end: number): Expression {
    const source = this.#source
    let at = this.#expression(from + 1, end, 0)?.end ?? from + 1
    while (at < end && ['WHEN', 'THEN', 'ELSE'].includes(source.keyword(at))) {
      at = this.#expression(at + 1, end, 0)?.end ?? at + 1
    }
    return this.#found('other', '', { from, end: at < end && source.keyword(at) === 'END' ? at + 1 : at })
  }

  #call(from: number, end: number, kind: 'call' | 'table'): Expression | undefined {
    const source = this.#source
    const call = callAt(source, from, end)
    if (call === undefined) return undefined
    const range = { from, end: call.close + 1 }
    if (source.keyword(from) === 'CAST') {
      const operand = this.#expression(from + 2, call.close, 0)
      return operand && this.#found('cast', source.name(operand.end + 1), range, [operand])
    }
    const operands = call.args.map((argument) => this.whole(argument))
    for (const keyword of ['FILTER', 'OVER']) {
      if (range.end + 1 >= end || source.keyword(range.end) !== keyword) continue
      if (source.type(range.end + 1) === 'lparen') range.end = this.#group(range.end + 1, end).end
      else if (keyword === 'OVER' && !this.#isKeyword(range.end + 1, from)) range.end += 2
    }
    return this.#found(kind, call.name, range, operands)
  }

  #found(kind: Expression['kind'], name: string, { from, end }: TokenRange, operands: Expression[] = []): Expression {
    const found = { kind, name, at: from, from, end, operands }
    this.#visit(found)
    return found
  }
}
