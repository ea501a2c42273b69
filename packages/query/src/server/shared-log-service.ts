import { DbClusterError, isSharedLog, type MetadataRecord } from '@dbcluster/protocol'
import type { QueryNode } from './components.js'

type Logs = QueryNode['databases']['logs']

/** The hooks for shared logs. The node must call all of them. */
export interface SharedLogService extends Pick<Logs, 'start' | 'review' | 'stop' | 'mayHold' | 'handle'> {
  /** Takes a packet on `SHARED_LOG_PROTOCOL`. Accept it from members only. */
  receive(incoming: { readonly from: string; readonly payload: Uint8Array }): void
  onRecordChanged(record: MetadataRecord): void
  /** For the host of replicas. */
  beforeLeavingSleep(name: string, isRecovery?: boolean): Promise<void> | undefined
  /** For the host of replicas. */
  endTasks(path: string): Promise<void>
}

export const createSharedLogService = ({
  databases,
  logger,
}: Pick<QueryNode, 'databases' | 'logger'>): SharedLogService => {
  const { logs, wakes } = databases
  return {
    start: () => logs.start(),
    review: () => logs.review(),
    stop: () => logs.stop(),
    mayHold: (name) => logs.mayHold(name),
    handle: (incoming) => logs.handle(incoming),
    receive: (incoming) =>
      void logs.receive(incoming).catch((error: unknown) => {
        logger.warn('Ignored an invalid message from another node', { from: incoming.from, error: String(error) })
      }),
    onRecordChanged: (record) => {
      if (record.kind === 'database' && isSharedLog(record.name)) logs.review()
    },
    beforeLeavingSleep: (name, isRecovery) => {
      if (isSharedLog(name)) return undefined
      wakes.onWake()
      if (!logs.isUsed) return undefined
      return isRecovery
        ? logs.salvage(name)
        : logs.release(name).then((isFree) => (isFree ? undefined : notReleased(name)))
    },
    endTasks: (path) => databases.endTasks(path),
  }
}

const notReleased = (name: string): never => {
  throw new DbClusterError('DATABASE_UNAVAILABLE', `the replica of ${name} may lack writes that its shared log has`, {
    hint: 'it starts when a majority of its nodes is up',
  })
}
