import { splitInternalName } from '@dbcluster/protocol'
import type { PrivateView, ViewOutcome, ViewStep } from '@dbcluster/reader'
import type { Execution } from '../execution.js'
import { checkHeld, OWN_LIMITS } from '../reads/read.js'

/**
 * Opens a private view of the local replica. The caller must close the view.
 * @throws DbClusterError `NOT_LEADER`, `DATABASE_UNAVAILABLE`, `TIMEOUT`, `CANCELLED`
 */
export const openView = async (
  { database, deadline, reader, foreignKeys, transfersDirectory }: Execution,
  replaySteps: () => readonly ViewStep[],
): Promise<PrivateView> => {
  const { file, released } = await database.leaseForWrite('weak', deadline)
  checkHeld({ released })
  const tenant = splitInternalName(database.name).app
  return reader.views.open({
    path: file.path,
    file,
    foreignKeys,
    spillDirectory: transfersDirectory,
    tenant,
    history: replaySteps,
    beginsHere: true,
  })
}

/** Runs internal statements on a temporary private view. Returns `[]` if no view can run them. @throws the errors of {@link openView} */
export const inspect = async (
  execution: Execution,
  steps: readonly ViewStep[],
  timeLimitMs: number,
): Promise<readonly ViewOutcome[]> => {
  const view = await openView(execution, () => [])
  try {
    const running = view.run({ steps, stopsAtFailure: false, limits: OWN_LIMITS, timeLimitMs })
    return (await execution.deadline.wait(running.catch(() => undefined)))?.outcomes ?? []
  } finally {
    view.close()
  }
}
