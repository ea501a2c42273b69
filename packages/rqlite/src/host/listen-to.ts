import { setTimeout as pause } from 'node:timers/promises'
import type { Logger } from '@dbcluster/protocol'
import type { ReplicaProcess } from '../process/replica-process.js'
import type { HostedReplicaListener, HostedReplicaRequest } from './replica-host.js'

const PROVE_AGAIN_MS = 250

/** Passes on what becomes of a replica's process, until the signal ends that. */
export const listenTo = (
  process: ReplicaProcess,
  { name, assignment, start }: HostedReplicaRequest,
  about: {
    readonly listener: HostedReplicaListener
    readonly logger: Logger
    readonly signal: AbortSignal
    /** The recovery that its directory is of. */
    readonly recovery: number
    /** For a replica that is being rebuilt: it is ready only when this holds. */
    readonly prove: (() => Promise<boolean>) | undefined
  },
): void => {
  const { listener, logger, signal, recovery, prove } = about
  const onReady = async (): Promise<void> => {
    while (prove !== undefined && !(await prove())) {
      await pause(PROVE_AGAIN_MS, undefined, { ref: false })
      if (signal.aborted || process.state.phase !== 'ready') return
    }
    if (signal.aborted) return
    listener({ type: 'replicaReady', recovery })
  }
  process.onStateChanged((state) => {
    if (signal.aborted) return
    if (state.phase === 'failed')
      return listener({
        type: 'replicaFailed',
        error: state.error?.message ?? 'it gave up',
        ...(state.error?.details?.portsTaken === true ? { cause: 'portsTaken' } : {}),
      })
    if (state.phase !== 'ready') return
    if (start.kind === 'warm') return listener({ type: 'replicaReady' })
    logger.info('Database instance started', {
      database: name,
      http_port: assignment.httpPort,
      raft_port: assignment.raftPort,
      // It ran on while this node was away.
      ...(state.adopted ? { adopted: true } : {}),
    })
    void onReady()
  })
}
