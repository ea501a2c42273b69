import type { OperationOf } from '@dbcluster/client'
import { type AskNodes, runJob } from '@dbcluster/client/internal'
import type { JobKind, TransferStatus } from '@dbcluster/protocol'
import { printNotes } from '../terminal/import-report.js'
import { ProgressLine } from '../terminal/progress-line.js'
import { untilInterrupted } from '../terminal/until-interrupted.js'
import type { AskNetwork } from './key-connection.js'

/** The options of `followJob`. */
export interface FollowInit {
  readonly ask: AskNetwork
  readonly app: string
  /** Called about once a second. */
  readonly onProgress: (status: TransferStatus) => void
}

/**
 * Begins a job, and waits until it is done. Ctrl+C cancels it.
 * @throws DbClusterError the job's error if the job fails, or `CANCELLED` after Ctrl+C
 */
export const followJob = (
  operation: OperationOf<JobKind>,
  { ask, app, onProgress }: FollowInit,
): Promise<TransferStatus> =>
  untilInterrupted((signal) => runJob(stepsOver(ask, app), operation, { signal, onProgress }))

/** Like {@link followJob}, but prints the job's progress and final messages on standard error. Each line begins with `name`. */
export const showJob = async (
  operation: OperationOf<JobKind>,
  { name, ...init }: Omit<FollowInit, 'onProgress'> & { readonly name: string },
): Promise<TransferStatus> => {
  const progress = new ProgressLine(process.stderr)
  const onProgress = (status: TransferStatus): void => progress.showStatus(name, status)
  const done = await followJob(operation, { ...init, onProgress }).finally(() => progress.clear())
  printNotes(process.stderr, name, done.notes ?? [])
  return done
}

/** Sends the steps of `runJob` through `ask`, which takes no signal. */
export const stepsOver =
  (ask: AskNetwork, app: string): AskNodes =>
  async (step, signal) => {
    signal?.throwIfAborted()
    return ask(step, app)
  }
