import type { TransferStatus } from '@dbcluster/protocol/client'
import type { Caller, CallOptions } from '../caller.js'
import type { OperationOf } from '../transport.js'

/** How work on backups is followed. It takes as long as it needs. `signal` ends it, but a restore that is `replicating` goes on. */
export interface BackupOptions extends Pick<CallOptions, 'requestId' | 'signal'> {
  /** Called about once a second. */
  readonly onProgress?: ((status: TransferStatus) => void) | undefined
}

type Followed = 'backup' | 'restore' | 'checkBackups' | 'branch' | 'purgeHistory'

/** Begins work on a node, and waits until it is done. */
export const follow = async (
  caller: Caller,
  operation: OperationOf<Followed>,
  { requestId, signal, onProgress }: BackupOptions = {},
): Promise<TransferStatus> => {
  const ask = caller.steps(requestId)
  // An abort waits for this answer, which a node gives within a second: only it has the id by which the work is ended.
  let status = await ask<Followed>(operation, signal?.aborted ? signal : undefined)
  const { transfer } = status
  try {
    while (status.phase !== 'done') {
      onProgress?.(status)
      status = await ask<'transfer'>({ op: 'transfer', transfer }, signal)
    }
    return status
  } finally {
    // Without this request, the node ends the work a minute later.
    void ask<'endTransfer'>({ op: 'endTransfer', transfer }).catch(() => undefined)
  }
}
