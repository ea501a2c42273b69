import { isDbClusterError, OPERATIONS, type Operation } from '@dbcluster/protocol/client'
import { ATTEMPTS_MAX } from '../retry.js'

/** How one read reaches the nodes. */
export interface HedgedRead<T> {
  /** Sends the read. Calls `onSilent` repeatedly while that node is silent. */
  send(peerId: string, onSilent: () => void): Promise<T>
  /** The best node, preferably not one of `asked`. */
  choose(asked: ReadonlySet<string>): string | undefined
  isSilent(peerId: string): boolean
}

const POSTED_READS: ReadonlySet<string> = new Set(['query', 'schema', 'queryAll', 'changes'])

/** Whether two nodes may work on an operation at once. Repeatable is not enough: an export would begin two jobs. */
export const mayHedge = (operation: Operation): boolean =>
  POSTED_READS.has(operation.op) ||
  (OPERATIONS[operation.op].http?.startsWith('GET') === true && !('transfer' in operation))

/**
 * Sends a read to `first`, and also to another node while all that have it are silent. The first result wins.
 * The caller cancels the other requests.
 * @throws the error of `first`, which may only have stalled; of other nodes only an error in the SQL, which is the same everywhere
 */
export const hedgedRead = <T>(first: string, { send, choose, isSilent }: HedgedRead<T>): Promise<T> =>
  new Promise((resolve, reject) => {
    const asked = [first]
    let waiting = [first]
    const onSilent = (): void => {
      if (waiting[0] !== first || asked.length >= ATTEMPTS_MAX || !waiting.every(isSilent)) return
      const next = choose(new Set(asked))
      if (next === undefined || isSilent(next)) return
      asked.push(next)
      waiting.push(next)
      sendTo(next)
    }
    const sendTo = (peerId: string): void =>
      void send(peerId, onSilent).then(resolve, (error: unknown) => {
        waiting = waiting.filter((other) => other !== peerId)
        if (peerId === first || (isDbClusterError(error) && /^SQL(ITE)?_ERROR$/.test(error.code))) reject(error)
      })
    sendTo(first)
  })
