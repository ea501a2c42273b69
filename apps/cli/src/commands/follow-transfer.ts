import { DbClusterError, type TransferStatus } from '@dbcluster/protocol'
import { printNotes } from './import-report.js'
import type { AskNetwork } from './key-connection.js'
import { ProgressLine } from './progress-line.js'

/** How work on a node is followed. */
export interface FollowInit {
  readonly ask: AskNetwork
  readonly app: string
  /** Called about once a second. */
  readonly onProgress: (status: TransferStatus) => void
}

/**
 * Waits until work that a node has begun is done. Ctrl+C ends it.
 * @throws DbClusterError why it failed; `CANCELLED`
 */
export const followTransfer = async (
  begun: Promise<TransferStatus>,
  { ask, app, onProgress }: FollowInit,
): Promise<TransferStatus> => {
  let status = await begun
  const { transfer } = status
  let isCancelled = false
  const cancel = (): void => {
    isCancelled = true
  }
  process.once('SIGINT', cancel)
  try {
    while (status.phase !== 'done' && !isCancelled) {
      onProgress(status)
      status = await ask<'transfer'>({ op: 'transfer', transfer }, app)
    }
  } finally {
    process.off('SIGINT', cancel)
    // If the node does not hear this, it ends the work a minute later.
    await ask<'endTransfer'>({ op: 'endTransfer', transfer }, app).catch(() => undefined)
  }
  if (status.phase === 'done') return status
  throw new DbClusterError('CANCELLED', `cancelled in the phase "${status.phase}"`, {
    hint:
      status.phase === 'replicating'
        ? 'if all replicas had the file already, the database was created or replaced all the same: check its rows'
        : undefined,
  })
}

/** Like {@link followTransfer}. It shows the progress, and then the notes, on standard error under `name`. */
export const showTransfer = async (
  begun: Promise<TransferStatus>,
  { name, ...init }: Omit<FollowInit, 'onProgress'> & { readonly name: string },
): Promise<TransferStatus> => {
  const progress = new ProgressLine(process.stderr)
  const onProgress = (status: TransferStatus): void => progress.showStatus(name, status)
  const done = await followTransfer(begun, { ...init, onProgress }).finally(() => progress.clear())
  printNotes(process.stderr, name, done.notes ?? [])
  return done
}
