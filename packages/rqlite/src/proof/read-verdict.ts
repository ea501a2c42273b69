import type { RqliteClient } from '../client/rqlite-client.js'
import type { RqliteResult } from '../client/types.js'
import { lastStatementsOf } from '../internals/command.js'
import { LiveRaftLog, type RaftEntry } from '../internals/live-raft-log.js'
import type { RaftView } from '../internals/raft-view.js'
import { newestSnapshotName, type SnapshotName } from '../internals/snapshot-files.js'
import { type Claim, claimIn, PROOF_QUERY, type ProofRow, rowsOf, WINDOW } from './proof-table.js'
import { judge, type Verdict } from './verdict.js'

/** For each request of the proof to rqlited. */
export const PROOF_LIMIT_MS = 10_000

/** The log is read backwards in pieces of so many entries, which grow. */
const PIECE = { first: 4, max: 1_024 } as const

/** A running replica, as far as its proof needs it. */
export interface Proved {
  readonly client: RqliteClient
  readonly directory: string
  readonly origin: number
  /** Reads the SQLite file itself; no rows if the table is missing. @default rqlited reads it */
  readonly readRows?: ((sql: string) => RqliteResult['rows']) | undefined
}

interface Range {
  readonly from: number
  readonly downTo: number
  readonly snapshot: SnapshotName | undefined
}

/**
 * Judges the file of a replica by the entries that it has applied.
 * @param view a status from before this call. The verdict covers all that was applied then
 * @param provedIndex the entries up to here need no second check
 * @throws DbClusterError why rqlited did not answer. Error when the log cannot be read
 */
export const readVerdict = async (replica: Proved, view: RaftView, provedIndex = 0): Promise<Verdict> => {
  const { client, directory, origin, readRows } = replica
  const rows = rowsOf(readRows?.(PROOF_QUERY) ?? (await requestRows(client)))
  const range = { from: view.fsmIndex, downTo: provedIndex, snapshot: await newestSnapshotName(directory) }
  return judge(origin, rows, await LiveRaftLog.read(directory, (log) => lastClaims(backwards(log, range), rows)))
}

const requestRows = async (client: RqliteClient): Promise<RqliteResult['rows']> => {
  const [result] = (await client.query([{ sql: PROOF_QUERY }], { level: 'none', timeoutMs: PROOF_LIMIT_MS })).results
  if (result?.error !== undefined && !result.error.message.startsWith('no such table')) throw result.error
  return result?.rows ?? []
}

/** The claims of the last applied entries: all that may have no outcome at the leader yet. */
const lastClaims = async (entries: AsyncIterable<RaftEntry>, rows: readonly ProofRow[]): Promise<readonly Claim[]> => {
  const claims: Claim[] = []
  for await (const { command, isCommand } of entries) {
    const texts = isCommand ? lastStatementsOf(command, 2) : []
    const claim = texts.map(claimIn).findLast((one) => one !== undefined)
    // A write from before the network had proofs.
    if (claim === undefined && texts.at(-1)?.startsWith('PRAGMA application_id=') === true) break
    if (claim === undefined) continue
    claims.push(claim)
    // Concurrent requests reach the log in any order. But this one had its response before the last one was sent.
    const [{ open, number }] = claims as [Claim]
    const known = new Set([...rows, ...claims].map((one) => one.number))
    const hasAll = Array.from({ length: number - open }, (_, at) => open + at).every((one) => known.has(one))
    if ((claim.number < open && hasAll) || claims.length >= 3 * WINDOW) break
  }
  return claims
}

/**
 * The applied entries after an index, the last one first. They end where the leader has sent a snapshot: the entries before it may
 * never have been committed.
 */
async function* backwards(log: LiveRaftLog, { from, downTo, snapshot }: Range): AsyncGenerator<RaftEntry> {
  for (let end = from, size: number = PIECE.first; end > downTo; size = Math.min(4 * size, PIECE.max)) {
    const start = Math.max(downTo, end - size) + 1
    const piece: RaftEntry[] = []
    for await (const entry of log.entries(start)) {
      if (entry.index > end) break
      piece.push(entry)
    }
    for (; end >= start; end -= 1) {
      const entry = piece.pop()
      if (entry?.index !== end || (end === snapshot?.index && entry.term !== snapshot.term)) return
      yield entry
    }
  }
}
