import { hash } from 'node:crypto'
import { setTimeout as pause } from 'node:timers/promises'
import type { SyncMark } from '@dbcluster/protocol'
import { type DatabaseRecord, toDbClusterError } from '@dbcluster/protocol'
import { lineageKeyOf } from '@dbcluster/replica'
import type { SyncComponents } from './components.js'
import { noMajority, noStore, notSource } from './errors.js'
import type { PageLog } from './page-log.js'

type Components = Pick<SyncComponents, 'backups' | 'coordinator' | 'pageLogs'>

interface Claim {
  readonly log: string
  readonly seed: number
  readonly marks: readonly SyncMark[]
}

/** A sync waits so long for the store to take the mark of a new generation. */
const MARK_WAIT_MS = 2_000

/** Begins the next generation, once a majority has given it to this log. @throws DbClusterError as {@link confirm} does; `BACKUP_STORE_FAILED` */
export const advance = async (node: Components, log: PageLog): Promise<void> => {
  const [{ coordinator, pageLogs }, name] = [node, log.database]
  // The record of a node that was away may be old. Its claim would cancel that of the present source.
  if (log.isSealed) await confirm(node, log)
  const marks = log.isSealed || log.generation === 0 ? await marksOf(node, name) : []
  const known = coordinator.database(name)?.sync
  // An earlier claim may have lacked only its confirmation.
  const isClaimed = known?.source?.log === log.id && known.generation > log.generation
  // Each name counts from another number, so that the replica of another database is refused.
  const seed = hash('sha256', `${coordinator.roster?.networkId} ${name}`, 'buffer').readUInt32BE()
  const { lineage, life, generation } = await confirm(node, log, isClaimed ? undefined : { log: log.id, seed, marks })
  if (log.generation > 0 && generation !== log.generation + 2) {
    pageLogs.drop(name)
    throw notSource()
  }
  const marking = node.backups?.syncMarks.write(name, { lineage, life, generation })
  await Promise.race([marking, pause(MARK_WAIT_MS, undefined, { ref: false })])
  await log.begin(generation)
}

/** The claims that the backup store remembers (SPEC.md, S10). */
const marksOf = async (node: Components, name: string): Promise<readonly SyncMark[]> => {
  const marks =
    (await node.backups?.syncMarks.list(name).catch((cause: unknown) => Promise.reject(noStore(cause)))) ?? []
  const { lineage = 0, generation = 0 } = node.coordinator.database(name)?.sync ?? {}
  // Only a claim that the majority lacks too is forgotten.
  if (marks.some((mark) => (mark.lineage - lineage || mark.generation - generation) > 0)) await exchange(node, name)
  return marks
}

const exchange = async ({ coordinator }: Components, name: string, claim?: Claim): Promise<DatabaseRecord> => {
  const { record } = await coordinator.ask({ kind: 'confirmSync', name, claim }).catch((cause: unknown) => {
    const { code } = toDbClusterError(cause)
    throw code === 'INSUFFICIENT_NODES' || code === 'OUTCOME_UNKNOWN' ? noMajority(cause) : cause
  })
  return record
}

/** @returns the newest claim that a majority knows. @throws DbClusterError unless it is that of this log */
export const confirm = async (node: Components, log: PageLog, claim?: Claim): Promise<SyncMark> => {
  const record = await exchange(node, log.database, claim)
  const { sync } = record
  if (sync !== undefined && log.isNamed(sync.source?.log) && lineageKeyOf(record) === log.lineage) return sync
  node.pageLogs.drop(log.database)
  throw notSource()
}
