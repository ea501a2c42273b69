import type { ConnectionCall } from '@dbcluster/sql'
import { holds, type StepState } from './conditions.js'
import { hasFailed, type Outcome, type Statement } from './executor.js'
import { commits, type Past, remember, type Session, savepointsAfter, statementIn } from './session.js'
import type { StatementAction, Step } from './steps.js'

/** What a step gave; undefined for a skipped step. */
export type StepOutcome = Outcome | undefined

/** What BEGIN, COMMIT and others give that change no rows. */
export const DONE: Outcome = { rowsAffected: 0, lastInsertId: 0 }

/** What comes next if no statement fails, as far as it can travel in one request. */
export interface Ahead {
  /** The next steps. Each is skipped, does nothing, or sends a statement. */
  readonly steps: readonly { readonly step: Step; readonly does: 'skip' | 'nothing' | 'send' }[]
  readonly statements: readonly Statement[]
  /** Whether the step behind them commits. */
  readonly commits: boolean
}

/** A position in a batch, outside of a transaction. */
export interface Mark {
  readonly step: number
  readonly past: Past | undefined
}

/** The steps that a request takes along at least, after a request that has stopped early. */
const REACH_MIN = 32

/** How far a batch is. */
export class Progress {
  readonly steps: readonly Step[]
  readonly outcomes: StepOutcome[] = []
  readonly states: StepState[] = []
  /** Whether no transaction is open. */
  autocommit: boolean
  readonly #session: Session
  /** The most steps of the next request. If each failure sent all later steps again, the work would grow with their square. */
  #reach = Number.POSITIVE_INFINITY

  /** @param connection its session learns what the steps do */
  constructor(steps: readonly Step[], connection: { readonly autocommit: boolean; readonly session: Session }) {
    this.steps = steps
    this.autocommit = connection.autocommit
    this.#session = connection.session
  }

  /** The step whose turn it is. */
  get next(): Step | undefined {
    return this.steps[this.states.length]
  }

  /** Whether a step runs as things stand. */
  runs({ condition }: Step): boolean {
    return holds(condition, this)
  }

  /** Ends the step whose turn it is. */
  push(outcome: StepOutcome): void {
    const step = this.next
    this.outcomes.push(step && outcome && remember(this.#session, step, outcome))
    this.states.push(outcome === undefined ? 'skipped' : hasFailed(outcome) ? 'failed' : 'ok')
  }

  /** Ends the next steps, up to the first one without an outcome. @param stops also after the first failure */
  pushAll({ steps }: Ahead, outcomes: readonly Outcome[], stops: boolean): void {
    const left = [...outcomes].reverse()
    const from = this.states.length
    for (const { does } of steps) {
      const outcome = does === 'send' ? left.pop() : does === 'nothing' ? DONE : undefined
      if (does === 'send' && outcome === undefined) break
      this.push(outcome)
      if (stops && outcome !== undefined && hasFailed(outcome)) break
    }
    const done = this.states.length - from
    this.#reach = done < steps.length ? Math.max(REACH_MIN, 2 * done) : Math.max(this.#reach, 2 * done)
  }

  mark(): Mark {
    return { step: this.states.length, past: this.#session.past }
  }

  /** Takes back what has happened since a mark. */
  rewind({ step, past }: Mark): void {
    this.outcomes.length = step
    this.states.length = step
    this.autocommit = true
    this.#session.past = past
  }

  /** Looks ahead. @param begins whether the step whose turn it is begins a transaction that does not stay open */
  ahead(begins = false): Ahead {
    const from = this.states.length
    try {
      return this.#lookAhead(begins, from)
    } finally {
      this.states.length = from
    }
  }

  /** Adds the expected states to the real ones. A copy for each request would take quadratic time. */
  #lookAhead(begins: boolean, from: number): Ahead {
    const { states } = this
    if (begins) states.push('ok')
    const end = begins ? this.steps.length : Math.min(this.steps.length, from + this.#reach)
    const autocommit = this.autocommit && !begins
    const steps: Ahead['steps'][number][] = []
    const request = new Request(this.#session, autocommit, begins)
    const { statements } = request
    let { savepoints } = this.#session
    while (states.length < end) {
      const step = this.steps[states.length] as Step
      // The condition of the first step was checked before a SAVEPOINT began its transaction.
      const runs = states.length === from || holds(step.condition, { states, autocommit })
      // SQLite ignores this PRAGMA within a transaction.
      const doesNothing = step.kind === 'blank' || (step.kind === 'foreignKeys' && !autocommit)
      if (runs && !doesNothing) {
        if (!autocommit && commits(savepoints, step)) return { steps, statements, commits: true }
        // Savepoints are for transactions that stay open.
        if ('name' in step && !this.autocommit) request.control(step)
        else if (step.kind !== 'statement' || !request.add(step)) break
        savepoints = savepointsAfter(savepoints, step)
      }
      steps.push({ step, does: runs ? (doesNothing ? 'nothing' : 'send') : 'skip' })
      states.push(runs ? 'ok' : 'skipped')
    }
    return { steps, statements, commits: false }
  }
}

/** Collects the statements of one request. */
class Request {
  readonly statements: Statement[] = []
  readonly #session: Session
  readonly #autocommit: boolean
  /** The functions whose values these statements may set, and those that they certainly set. */
  readonly #outdated = new Set<ConnectionCall['name']>()
  readonly #certain = new Set<ConnectionCall['name']>()
  readonly #isWhole: boolean

  /** @param isWhole whether they are a whole transaction. If a node refuses that, it is sent again as an open transaction */
  constructor(session: Session, autocommit: boolean, isWhole: boolean) {
    this.#isWhole = isWhole
    this.#session = session
    this.#autocommit = autocommit
  }

  /** Adds a savepoint command. A node cannot report on the writes that it undoes. */
  control({ kind, statement }: Extract<Step, { readonly name: string }>): void {
    this.statements.push(statement)
    if (kind === 'rollbackTo') this.#certain.clear()
  }

  /** @returns false if the statement must wait for the results of the others */
  add(step: StatementAction): boolean {
    const { plan, calls, statement } = step
    const autocommit = this.#autocommit
    if (autocommit && step.refusalOutside !== undefined) return false
    if (autocommit ? plan.verb === 'VACUUM' : this.#session.readOnly && !statement.isRead) return false
    // A node knows these values only within one transaction.
    if (calls.some(({ name }) => this.#outdated.has(name) && (autocommit || !this.#certain.has(name)))) return false
    this.statements.push(statementIn(this.#session, step, this.#outdated))
    if (plan.kind === 'write') for (const names of [this.#outdated, this.#certain]) names.add('changes')
    if (plan.isInsert) this.#outdated.add('last_insert_rowid')
    // Only the node knows whether the table has rowids.
    if (plan.insertsEachRow && this.#isWhole) this.#certain.add('last_insert_rowid')
    return true
  }
}
