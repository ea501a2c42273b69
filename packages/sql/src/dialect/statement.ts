import { asReal, type DbClusterError, type SqlArgument } from '@dbcluster/protocol'
import type { KnownSchema } from '../determinism/known-schema.js'
import { RANDOM_FUNCTIONS } from '../determinism/volatile-names.js'
import { asciiLower } from '../identifier.js'
import type { StatementPlan } from '../plan.js'
import { refusal } from '../refusals.js'
import { Rewrites, type Template } from '../syntax/rewrites.js'
import type { Tree } from '../syntax/tree.js'
import type { TokenRange } from '../token.js'
import { type Engine, isOlder, unsupported } from './engine.js'
import type { Expression } from './expressions.js'

/** Computes one value on the SQLite that answers reads. @throws what SQLite says */
export type Evaluate = (query: string) => unknown

/** A test of an argument. If it is true, the statement needs a rewrite for that value. */
export interface ArgumentTest {
  readonly parameter: number
  readonly test: (value: SqlArgument) => boolean
}

/** What a statement is rewritten with. */
export interface StatementInit {
  readonly plan: Pick<StatementPlan, 'parameters'>
  readonly tree: Tree
  readonly engine: Engine
  readonly evaluate: Evaluate
  /** Without them, the rewrite holds for all arguments that pass none of {@link Statement.argumentTests}. */
  readonly values: readonly SqlArgument[] | undefined
  readonly charsMax: number
  readonly schema?: KnownSchema | undefined
}

const isRandomCall = (tree: Tree, at: number): boolean => RANDOM_FUNCTIONS.has(tree.calledAt(at))

const laterRowsOf = (tree: Tree): Uint8Array => {
  const marks = new Uint8Array(tree.tokens.length)
  for (const { from, end, children } of tree.all('values')) {
    if (marks[from] === 0) marks.fill(1, children[0]?.end, end)
  }
  return marks
}

/** One statement while it is rewritten. */
export class Statement {
  readonly tree: Tree
  readonly engine: Engine
  readonly evaluate: Evaluate
  readonly rewrites: Rewrites
  readonly schema: KnownSchema | undefined
  readonly argumentTests: ArgumentTest[] = []
  /** How much work its constants may still cause, in characters. */
  workLeft: number
  readonly #values: readonly SqlArgument[] | undefined
  /** By the offset of the placeholder. */
  readonly #parameters: ReadonlyMap<number, number>
  readonly #counts = new Map<unknown, Uint32Array>()
  #laterRows: Uint8Array | undefined

  constructor({ plan, tree, engine, evaluate, values, charsMax, schema }: StatementInit) {
    this.schema = schema
    this.tree = tree
    this.engine = engine
    this.evaluate = evaluate
    this.rewrites = new Rewrites(tree, charsMax)
    this.workLeft = 4 * charsMax
    this.#values = values
    this.#parameters = new Map(plan.parameters.uses.map(({ start, parameter }) => [start, parameter]))
  }

  /** Whether a replica may run a version of SQLite before this one. */
  isBefore(version: string): boolean {
    return isOlder(this.engine.version, version)
  }

  /** The number of the parameter at this token. */
  parameterAt(at: number): number {
    return this.#parameters.get(this.tree.tokens[at]?.start ?? -1) ?? 0
  }

  /** The argument of the parameter at this token, if it passes the test. */
  argument(at: number, test: (value: SqlArgument) => boolean): SqlArgument | undefined {
    const parameter = this.parameterAt(at)
    if (this.#values === undefined) this.argumentTests.push({ parameter, test })
    const value = this.#values?.[parameter - 1]
    return value !== undefined && test(value) ? value : undefined
  }

  /** Whether the value is known before the statement runs. */
  isKnown(expression: Expression): boolean {
    return expression.kind === 'parameter' || this.#literal(expression) !== undefined
  }

  /** The value of a literal or parameter, if it passes the test. */
  value(expression: Expression, test: (value: SqlArgument) => boolean): SqlArgument | undefined {
    if (expression.kind === 'parameter') return this.argument(expression.at, test)
    const value = this.#literal(expression)
    return value !== undefined && test(value) ? value : undefined
  }

  /** The text of a literal or parameter, if it matches. */
  text(expression: Expression, pattern: RegExp): string | undefined {
    return this.value(expression, (value) => typeof value === 'string' && pattern.test(value)) as string | undefined
  }

  /** What stands in double quotes. SQLite takes it for a string if no column has that name. */
  doubleQuoted({ kind, at, node }: Expression): string | undefined {
    const isAlone = kind === 'column' && node.children.length === 0
    return isAlone && this.tree.text(at).startsWith('"') ? this.tree.unquoted(at) : undefined
  }

  /** How many tokens of a range pass a test. After the first call with that test, it takes constant time. */
  count({ from, end }: TokenRange, test: (tree: Tree, at: number) => boolean): number {
    let sums = this.#counts.get(test)
    if (sums === undefined) {
      sums = new Uint32Array(this.tree.tokens.length + 1)
      for (let at = 1; at < sums.length; at++) sums[at] = (sums[at - 1] ?? 0) + Number(test(this.tree, at - 1))
      this.#counts.set(test, sums)
    }
    return (sums[end] ?? 0) - (sums[from] ?? 0)
  }

  /** Whether a token stands in a row of VALUES behind the first. */
  isInLaterRow(at: number): boolean {
    this.#laterRows ??= laterRowsOf(this.tree)
    return this.#laterRows[at] === 1
  }

  /** Whether two copies of an expression would have different values. */
  isRandom(range: TokenRange): boolean {
    return this.count(range, isRandomCall) > 0
  }

  /** @throws DbClusterError `SQL_FORBIDDEN` if the template repeats a random value */
  replace(range: Expression | TokenRange, template: Template): void {
    const random = template.filter((part) => typeof part !== 'string' && this.isRandom(part))
    if (new Set(random).size < random.length) {
      const what = `${'name' in range && range.name !== '' ? asciiLower(range.name) : 'this expression'} of a random value`
      throw this.refusal(range.from, what, 'use CAST(… AS INTEGER) or the operator %, or pass the value as an argument')
    }
    this.rewrites.add(range, template)
  }

  /** @param since the version of SQLite that has it */
  refusal(at: number, what: string, instead: string, since?: string): DbClusterError {
    const { message, hint } = unsupported(what, instead, since)
    return refusal('SQL_FORBIDDEN', message, hint, this.tree.tokens[at]?.start)
  }

  #literal({ kind, name, at, operands: [operand, second] }: Expression): SqlArgument | undefined {
    const { tree } = this
    if (kind === 'operation' && name === '-' && second === undefined && operand?.kind === 'literal') {
      const value = this.#literal(operand)
      return typeof value === 'bigint' ? -value : undefined
    }
    const token = tree.tokens[at]
    if (kind !== 'literal' || token === undefined) return undefined
    if (token.type === 'string') return tree.unquoted(at)
    // No rule looks at the bytes.
    if (token.type !== 'number') return token.type === 'blob' ? new Uint8Array() : null
    const text = tree.text(at).replaceAll('_', '')
    const isInteger =
      /^(?:\d{1,18}|0x[\da-f]{1,15})$/i.test(text) || (/^\d{19}$/.test(text) && BigInt(text) < 2n ** 63n)
    return isInteger ? BigInt(text) : /^0x/i.test(text) ? undefined : asReal(Number(text))
  }
}
