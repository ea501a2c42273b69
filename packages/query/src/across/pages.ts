import { checkStillListed, notKnownYet, SharedSlots, selectionFor } from '@dbcluster/admin'
import { checkLife } from '@dbcluster/auth'
import { type Holder, holderOf } from '@dbcluster/base'
import {
  checkDatabaseName,
  type DatabaseRecord,
  internalName,
  isStatementFailure,
  LIMITS,
  type Operation,
  type OperationResults,
  selectionOf,
  splitInternalName,
  toErrorBody,
} from '@dbcluster/protocol'
import { changeBetween, checkPosition, checkStatements, isOfLife, withoutState } from '@dbcluster/replica'
import { usesTime } from '@dbcluster/sql'
import type { AcrossComponents } from './components.js'
import { findEnded, showsEnd } from './ended.js'
import type { Outcome } from './outcome.js'
import { type Reading, readSelected, type Serving, type Target } from './read-selected.js'

type Request = Extract<Operation, { readonly op: 'queryAll' | 'changes' }>
type Page = OperationResults['queryAll']
type Entry = Page['results'][number]

/** Each page may hold megabytes of rows, and keeps reader processes busy. Further requests wait. */
const AT_ONCE = { perNode: 16, perApp: 8, what: 'reads of many databases' }

/** Answers `queryAll` and `changes`. The node keeps nothing for a caller between its requests. */
export class AcrossPages {
  readonly #running = new Set<{ readonly holder: Holder }>()
  readonly #slots = new SharedSlots(AT_ONCE, () => Array.from(this.#running, ({ holder }) => holder))

  /** @throws DbClusterError `INVALID_VALUE` for a filter or a position, and the errors that the statement has in any database */
  read(serving: Serving, request: Request): Promise<Page> {
    const { principal, deadline } = serving.context
    const slot = { holder: holderOf(principal) }
    return this.#slots.inTurn(slot.holder, deadline, () => {
      this.#running.add(slot)
      return readPage(serving, request).finally(() => {
        this.#running.delete(slot)
        this.#slots.admitWaiting()
      })
    })
  }
}

const readPage = async (serving: Serving, request: Request): Promise<Page> => {
  const { node, context } = serving
  const { after, limit = LIMITS.databasesPerPage } = request
  const reading = readingOf(node, request)
  const known = positionsOf(context.principal.app, request)
  // The positions may stem from another statement, or from none.
  if (reading.usesTime) for (const [name, position] of known) known.set(name, withoutState(position))
  const { records, total } = await select(serving, request)
  // The shares are read without the credential, so it must be valid for exactly these records.
  checkLife(context.principal, (name) => node.coordinator.record(name))
  const targets = records.slice(0, limit).map((record) => ({ record, since: known.get(record.name) ?? '' }))
  const outcomes = await readSelected(serving, targets, reading)
  await checkStillListed(node, context, ...targets.map(({ record }) => splitInternalName(record.name).database))

  const last = outcomes.length < records.length ? records[outcomes.length - 1]?.name : undefined
  for (const { name } of records) known.delete(name)
  const unlisted = new Map([...known].filter(([name]) => last === undefined || name < last))
  const listed = outcomes.flatMap((one, at) => (one === true ? [] : entriesOf(targets[at] as Target, one, request)))
  const results = [...listed, ...(await entriesOfUnlisted(serving, unlisted))]
  return {
    results: results.sort((a, b) => Number(a.database > b.database) - Number(a.database < b.database)),
    count: outcomes.length,
    ...(after === undefined && { total }),
    continue_after: last === undefined ? null : splitInternalName(last).database,
  }
}

const readingOf = (node: AcrossComponents, request: Request): Reading & { readonly usesTime: boolean } => {
  const timeoutMs = request.databaseTimeoutMs
  if (request.op === 'changes') return { statement: undefined, consistency: 'weak', timeoutMs, usesTime: false }
  const { sql, args } = request.statement
  const statement = { sql, ...(args && { args }), ...(request.types && { types: true }) }
  const { statements } = checkStatements(node, { op: 'query', database: '', statement })
  // Stale rows could move the caller's position backwards.
  const consistency = request.consistency === 'none' ? 'weak' : (request.consistency ?? 'weak')
  return { statement, consistency, timeoutMs, usesTime: statements.some((one) => usesTime(one)) }
}

/** The caller's positions within the range, by internal name. */
const positionsOf = (app: string, { since = {}, after = '', until }: Request): Map<string, string> => {
  const positions = new Map<string, string>()
  for (const [database, position] of Object.entries(since)) {
    checkPosition(checkDatabaseName(database), position)
    if (database > after && database <= (until ?? database)) positions.set(internalName(app, database), position)
  }
  return positions
}

/** The first selected databases of the range: more than the limit, or all. The first page also counts the whole selection. */
const select = async (
  { node, context: { principal } }: Serving,
  request: Request,
): Promise<{ readonly records: readonly DatabaseRecord[]; readonly total: number }> => {
  const { after, until, limit = LIMITS.databasesPerPage } = request
  const { limit: _, ...filters } = selectionOf(request)
  const range = after === undefined ? {} : { cursor: internalName(principal.app, after), limit }
  const selection = selectionFor(node.network, principal, { ...filters, ...range, app: principal.app })
  const found = await selection.find(node.coordinator)
  const end = until === undefined ? undefined : internalName(principal.app, until)
  return { records: found.slice(0, limit + 1).filter(({ name }) => name <= (end ?? name)), total: found.length }
}

const entriesOf = ({ record, since }: Target, outcome: Outcome, request: Request): readonly Entry[] => {
  const { database } = splitInternalName(record.name)
  const deleted: Entry[] = since === '' ? [] : [{ database, change: 'deleted' }]
  if ('error' in outcome) {
    const { error } = outcome
    if (since === '') return [{ database, error }]
    if (showsEnd(record, since) || (isStatementFailure(error) && !isOfLife(since, record)))
      return [...deleted, { database, error }]
    return [{ database, error, ...(isStatementFailure(error) && { position: withoutState(since) }) }]
  }
  const { position, result } = outcome
  const change = changeBetween(since, position)
  if (change === undefined) {
    // An ordinary read proves no end of a run, so its position is never the better one.
    return position === since || position.endsWith('/') ? [] : [{ database, position }]
  }
  const isQuery = request.op === 'queryAll'
  const entry = { database, ...((!isQuery || request.since) && { change }), position, ...(isQuery && { result }) }
  return [...(change === 'created' ? deleted : []), entry as Entry]
}

/** The entries of databases that the caller knows, and that are not selected now. */
const entriesOfUnlisted = async (
  { node, context: { principal } }: Serving,
  positions: ReadonlyMap<string, string>,
): Promise<readonly Entry[]> => {
  // The response must not show whether a database exists that the credential may not see.
  const mayExist = (name: string): boolean =>
    principal.databases?.includes(splitInternalName(name).database) !== false &&
    node.coordinator.database(name) === undefined
  const missing = new Map([...positions].filter(([name]) => mayExist(name)))
  const ended = await findEnded(node, missing)
  return [...positions.keys()].map((name) => {
    const { database } = splitInternalName(name)
    if (ended.has(name) || !missing.has(name)) return { database, change: 'deleted' }
    return { database, error: toErrorBody(notKnownYet(name)) }
  })
}
