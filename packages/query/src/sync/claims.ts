import { hash } from 'node:crypto'
import { toDbClusterError } from '@dbcluster/protocol'
import { lineageKeyOf } from '@dbcluster/replica'
import type { SyncComponents } from './components.js'
import { noMajority, notSource } from './errors.js'
import type { PageLog } from './page-log.js'

type Components = Pick<SyncComponents, 'coordinator' | 'pageLogs'>

/** Begins the next generation, once a majority has given it to this log. @throws DbClusterError as {@link confirm} does */
export const advance = async (node: Components, log: PageLog): Promise<void> => {
  const [{ coordinator, pageLogs }, name] = [node, log.database]
  // The record of a node that was away may be old. Its claim would cancel that of the present source.
  if (log.isSealed) await confirm(node, log)
  const known = coordinator.database(name)?.sync
  // An earlier claim may have lacked only its confirmation.
  const isClaimed = known?.source?.log === log.id && known.generation > log.generation
  // Each name counts from another number, so that the replica of another database is refused.
  const seed = hash('sha256', `${coordinator.roster?.networkId} ${name}`, 'buffer').readUInt32BE()
  const generation = await confirm(node, log, isClaimed ? undefined : { log: log.id, seed })
  if (log.generation === 0 || generation === log.generation + 2) return log.begin(generation)
  pageLogs.drop(name)
  throw notSource()
}

/** @returns the newest generation that a majority knows. @throws DbClusterError unless this log has it */
export const confirm = async (
  { coordinator, pageLogs }: Components,
  log: PageLog,
  claim?: { readonly log: string; readonly seed: number },
): Promise<number> => {
  const name = log.database
  const { record } = await coordinator.ask({ kind: 'confirmSync', name, claim }).catch((cause: unknown) => {
    const { code } = toDbClusterError(cause)
    throw code === 'INSUFFICIENT_NODES' || code === 'OUTCOME_UNKNOWN' ? noMajority(cause) : cause
  })
  const { sync } = record
  if (sync !== undefined && log.isNamed(sync.source?.log) && lineageKeyOf(record) === log.lineage)
    return sync.generation
  pageLogs.drop(name)
  throw notSource()
}
