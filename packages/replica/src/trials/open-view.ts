import { splitInternalName } from '@dbcluster/protocol'
import type { PrivateView, ViewOutcome, ViewStep } from '@dbcluster/reader'
import type { Execution } from '../execution.js'
import { SCHEMA_LIMITS } from '../reads/describe.js'
import { fileInUse } from '../reads/read.js'

/** The limits for results of applications do not apply to the node's own queries. */
export const OWN_LIMITS = { rowsMax: SCHEMA_LIMITS.resultRowsMax, bytesMax: SCHEMA_LIMITS.resultBytesMax }

/**
 * Opens a private view of the replica here. The caller must close it.
 * @returns undefined if the node's reader has no views
 * @throws DbClusterError `NOT_LEADER`, `DATABASE_UNAVAILABLE`, `TIMEOUT`, `CANCELLED`
 */
export const openView = async (
  { database, deadline, reader, foreignKeys, transfersDirectory }: Execution,
  replaySteps: () => readonly ViewStep[],
): Promise<PrivateView | undefined> => {
  if (reader.views === undefined) return undefined
  const { file, released } = await database.leaseForWrite('weak', deadline)
  if (released.aborted) throw fileInUse('rqlited needs the file')
  const tenant = splitInternalName(database.name).app
  return reader.views.open({
    path: file.path,
    foreignKeys,
    spillDirectory: transfersDirectory,
    tenant,
    history: replaySteps,
  })
}

/** Runs statements of the node on a view of their own. @returns no outcomes if the view fails. @throws as {@link openView} does */
export const inspect = async (
  execution: Execution,
  steps: readonly ViewStep[],
  timeLimitMs: number,
): Promise<readonly ViewOutcome[]> => {
  const view = await openView(execution, () => [])
  if (view === undefined) return []
  try {
    const running = view.run({ steps, stopsAtFailure: false, limits: OWN_LIMITS, timeLimitMs })
    return (await execution.deadline.wait(running.catch(() => undefined)))?.outcomes ?? []
  } finally {
    view.close()
  }
}
