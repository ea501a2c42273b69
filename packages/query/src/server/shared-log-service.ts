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
  /** For the backups. `SleeperWrites` describes these three. */
  onDelta(listener: (name: string) => void): void
  writerOf(name: string): 'here' | 'elsewhere' | undefined
  confirmWriter(name: string): Promise<boolean>
}

export const createSharedLogService = ({
  databases,
  logger,
  network,
}: Pick<QueryNode, 'databases' | 'logger' | 'network'>): SharedLogService => {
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
    onDelta: (listener) => void databases.deltaListeners.add(listener),
    writerOf: (name) => {
      const writer = databases.writerOf(name)
      return writer === undefined ? undefined : writer === network.peerId ? 'here' : 'elsewhere'
    },
    // One read of the log serves all databases. A pledge that still stands after it shows that no close has let the database wake.
    confirmWriter: async (name) => (await logs.makeCurrent(name)) && logs.seemsBound(name),
  }
}

const notReleased = (name: string): never => {
  throw new DbClusterError('DATABASE_UNAVAILABLE', `the replica of ${name} may lack writes that its shared log has`, {
    hint: 'it starts when a majority of its nodes is up',
  })
}
