import { fingerprintOf } from '@dbcluster/monitor/usage'
import type { EntryOutcome, HistoryRecord, HistoryWrite } from '@dbcluster/protocol'
import { noteIn, WRONG_GUESS } from '@dbcluster/replica'
import { type CommandStatement, decodeCommand } from '@dbcluster/rqlite'
import { type FoundWrite, showValues } from './show-values.js'
import { unnotedWrites } from './unnoted-writes.js'

/** The limits on what is shown of one history entry: the number of writes, and the total length of their SQL and arguments. */
const ENTRY_MAX_WRITES = 1_000
const ENTRY_MAX_CHARS = 512 * 1024

/** Selects what is shown of a history entry. */
export interface DescribeOptions {
  /** Whether to show literals, arguments and comments. If false, each statement is shown with those removed. @default false */
  readonly values?: boolean | undefined
  /** Shows only writes that contain this text, ignoring case, spacing and identifier quotes. Filters the list before truncation. @default all */
  readonly match?: string | undefined
  /** Shows only writes that are known to have changed at least this many rows. @default all */
  readonly minRows?: number | undefined
}

type WriteOutcome = Pick<HistoryWrite, 'outcome' | 'rows' | 'error'>

const UNKNOWN: WriteOutcome = { outcome: 'unknown', rows: null }
const ROLLED_BACK: WriteOutcome = { outcome: 'rolled_back', rows: null }

/**
 * Lists the clients' writes in one history entry, in execution order. Omits reads, trials and the node's own statements.
 * The list is truncated at 1,000 writes or 512 Ki characters, and then ends with a summary such as `… 9000 more statements`.
 * @throws DbClusterError `INVALID_VALUE` if the entry does not contain an rqlite command
 */
export const describeEntry = (record: HistoryRecord, options: DescribeOptions = {}): readonly HistoryWrite[] => {
  const match = searchForm(options.match ?? '')
  const show = options.values === true ? showValues : hideValues()
  const shown: HistoryWrite[] = []
  const rest: Omit<HistoryWrite, 'sql'>[] = []
  let chars = 0
  for (const [index, write] of writesOf(record).entries()) {
    const { caller = null } = write
    const writeOutcome = writeOutcomeOf(record.outcome, index)
    if ((writeOutcome.rows ?? 0) < (options.minRows ?? 0)) continue
    const isFull = shown.length >= ENTRY_MAX_WRITES || chars >= ENTRY_MAX_CHARS
    const text = isFull && match === '' ? undefined : show(write, writeOutcome)
    if (text !== undefined && match !== '' && !searchForm(text.sql).includes(match)) continue
    if (isFull || text === undefined) rest.push({ caller, ...writeOutcome })
    else {
      shown.push({ caller, ...text, ...writeOutcome })
      chars += Object.values(text.args ?? []).reduce((sum, { length }) => sum + length, text.sql.length)
    }
  }
  return rest.length === 0 ? shown : [...shown, summaryOf(rest)]
}

/** Normalizes case, quotes around names, and spacing, so that a search finds a statement however it was formatted. */
const searchForm = (text: string): string =>
  text
    .toLowerCase()
    .replace(/["`[\]]/g, '')
    .replace(/\s+/g, ' ')
    .replace(/ ?([(),=<>!+*/|-]) ?/g, '$1')

const writesOf = ({ command, outcome }: HistoryRecord): readonly (FoundWrite & { readonly caller?: string })[] => {
  const statements = decodeCommand(command)?.statements ?? []
  const note = noteIn(statements)
  if (note === undefined) return unnotedWrites(statements)
  // Hide an entry that combined several requests and was rolled back. The node sent those writes again, so they appear in later entries.
  if (note.isGroup && outcome?.isRolledBack === true) return []
  return note.writes.map(({ at, before, after, ...noted }) => {
    const { sql, args } = statements[at] as CommandStatement
    return { sql: sql.slice(before, sql.length - after), args, ...noted }
  })
}

const writeOutcomeOf = (outcome: EntryOutcome | undefined, index: number): WriteOutcome => {
  const result = outcome?.results[index]
  if (result === WRONG_GUESS) return ROLLED_BACK
  if (result === 'OUTCOME_UNKNOWN') return UNKNOWN
  if (typeof result === 'string') return { outcome: 'failed', rows: null, error: result }
  if (outcome?.isRolledBack === true) return ROLLED_BACK
  return result === undefined ? UNKNOWN : { outcome: 'applied', rows: result }
}

/** Returns a function that shows a write's SQL without its values. It caches the results, because a large entry mostly repeats the same SQL. */
const hideValues = (): ((write: FoundWrite, writeOutcome: WriteOutcome) => Pick<HistoryWrite, 'sql' | 'args'>) => {
  const known = new Map<string, string>()
  return ({ sql: sent, written = sent }, { error }) => {
    // Cut invalid SQL off before the first possible literal. Its quotes may be unbalanced, so the literals cannot be hidden one by one.
    if (error === 'SQL_ERROR') return { sql: fingerprintOf(written, true) }
    const sql = known.get(written) ?? fingerprintOf(written)
    known.set(written, sql)
    return { sql }
  }
}

/** Builds the summary item that ends a truncated list of writes. `rows` is the total number of rows that the omitted writes changed. */
const summaryOf = (writes: readonly Omit<HistoryWrite, 'sql'>[]): HistoryWrite => {
  const [{ caller, outcome }] = writes as readonly [Omit<HistoryWrite, 'sql'>]
  const applied = writes.filter((write) => write.outcome === 'applied')
  const failed = writes.filter((write) => write.outcome === 'failed').length
  const mixed = applied.length > 0 ? 'applied' : 'rolled_back'
  return {
    caller: writes.every((write) => write.caller === caller) ? caller : null,
    sql: `… ${writes.length} more ${writes.length === 1 ? 'statement' : 'statements'}${failed > 0 ? `, ${failed} failed` : ''}`,
    outcome: writes.every((write) => write.outcome === outcome) ? outcome : mixed,
    rows: applied.length === 0 ? null : applied.reduce((sum, { rows }) => sum + (rows ?? 0), 0),
  }
}
