import type { BackupsStatus } from './backups-components.js'
import type { NodeHistory } from './history/node-history.js'
import type { BackupKeeper } from './schedule/backup-keeper.js'
import type { BackupStore } from './store/backup-store.js'
import { KnownStore } from './store/known-store.js'

/** The databases whose last copy or last segment has failed, each once. */
export const failingOf = (
  keeper: BackupKeeper,
  { writer }: NodeHistory,
): readonly { readonly database: string; readonly reason: string }[] => {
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
