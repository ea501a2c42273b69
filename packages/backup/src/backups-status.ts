import { toDbClusterError } from '@dbcluster/protocol'
import type { BackupsComponents, BackupsStatus } from './backups-components.js'
import type { NodeHistory } from './history/node-history.js'
import type { BackupKeeper } from './schedule/backup-keeper.js'
import type { BackupStore } from './store/backup-store.js'
import { KnownStore } from './store/known-store.js'
import { probeStore } from './store/probe-store.js'

type Failing = readonly { readonly database: string; readonly reason: string }[]

/** All databases if the store takes no write now. Otherwise those whose last attempt has failed, which are then tried again. */
export const failingNow = async (
  node: Pick<BackupsComponents, 'subjects'> & { readonly store: BackupStore; readonly keeper: BackupKeeper },
  history: NodeHistory,
  signal: AbortSignal,
): Promise<Failing> => {
  try {
    await probeStore(node.store, signal)
  } catch (error) {
    const reason = toDbClusterError(error).message
    return (await node.subjects()).map(({ database }) => ({ database, reason }))
  }
  node.keeper.retryNow()
  history.writer?.retryNow()
  return failingOf(node.keeper, history)
}

/** The databases whose last copy or last segment has failed, each once. */
const failingOf = (keeper: BackupKeeper, { writer }: NodeHistory): Failing => {
  const ofKeeper = keeper.failing()
  const named = new Set(ofKeeper.map(({ database }) => database))
  return [...ofKeeper, ...(writer?.failing() ?? []).filter(({ database }) => !named.has(database))]
}

/** Combines the figures of a node's copies, its history and its store. */
export const statusOf = (keeper: BackupKeeper, parts: NodeHistory, store: BackupStore): BackupsStatus => {
  const { writer, merger } = parts
  const { requests } = store
  const known = store instanceof KnownStore ? store.status : undefined
  const status = { ...keeper.status(), ...(known && { store: known }), ...(requests && { requests }) }
  if (writer === undefined) return status
  const { lateMs, ...history } = writer.status()
  return {
    ...status,
    failing: failingOf(keeper, parts).length,
    failures: status.failures + writer.failures + merger.failures,
    lateMs: Math.max(lateMs, status.lateMs),
    history,
  }
}
