import {
  REMOTE_READ_PROTOCOL,
  REMOTE_READS_MAX,
  type RemoteOutcome,
  type RemoteRead,
} from '@dbcluster/protocol/internal'
import type { DatabaseComponents } from '@dbcluster/replica'
import { decodeList, encodeList } from './codec.js'

/** The longest time that a read waits for the response to the previous message. Between distant nodes, a round trip takes much longer. */
export const GATHER_MS = 10
/**
 * On a busy machine, a response is late because it waits for a processor, and a further message would only add work.
 * The next message also waits a moment after the response, for the callers that were just answered.
 */
export const WHILE_BUSY = { gatherMs: 50, returnMs: 4 } as const
/** After this time, the reads of a message go to the router, which knows how to wait for another leader. */
const RESPONSE_LIMIT_MS = 1_000

type Components = Pick<DatabaseComponents, 'network' | 'countTraffic' | 'isMachineBusy'>

interface Waiting {
  readonly read: RemoteRead
  readonly resolve: (outcome: RemoteOutcome) => void
}

/** The reads for one other node. */
interface Queue {
  readonly peerId: string
  readonly waiting: Waiting[]
  unanswered: number
  timer: NodeJS.Timeout | undefined
}

/**
 * Sends the cheap reads of this node's serving processes to the nodes of their leaders. A message costs several times as much as such a
 * read. So the reads that arrive while a message is unanswered share the next message, whatever their databases are.
 */
export class RemoteReader {
  readonly #components: Components
  readonly #queues = new Map<string, Queue>()

  constructor(components: Components) {
    this.#components = components
  }

  /** Never rejects. */
  read(peerId: string, read: RemoteRead): Promise<RemoteOutcome> {
    const queue = this.#queues.get(peerId) ?? { peerId, waiting: [], unanswered: 0, timer: undefined }
    this.#queues.set(peerId, queue)
    return new Promise((resolve) => {
      if (queue.waiting.push({ read, resolve }) > 1) return
      if (queue.unanswered === 0) void Promise.resolve().then(() => this.#flush(queue))
      else this.#flushAfter(queue, this.#components.isMachineBusy() ? WHILE_BUSY.gatherMs : GATHER_MS)
    })
  }

  #flushAfter(queue: Queue, delayMs: number): void {
    clearTimeout(queue.timer)
    queue.timer = setTimeout(() => this.#flush(queue), delayMs)
  }

  #flush(queue: Queue): void {
    clearTimeout(queue.timer)
    while (queue.waiting.length > 0) void this.#send(queue, queue.waiting.splice(0, REMOTE_READS_MAX))
  }

  async #send(queue: Queue, batch: readonly Waiting[]): Promise<void> {
    queue.unanswered += 1
    const outcomes = await this.#request(queue.peerId, batch).catch(() => [])
    queue.unanswered -= 1
    for (const [at, { resolve }] of batch.entries()) resolve(outcomes[at] ?? 'unavailable')
    if (queue.waiting.length > 0 && this.#components.isMachineBusy()) this.#flushAfter(queue, WHILE_BUSY.returnMs)
    else this.#flush(queue)
  }

  async #request(peerId: string, batch: readonly Waiting[]): Promise<readonly RemoteOutcome[]> {
    const { network, countTraffic } = this.#components
    const payload = encodeList(batch.map(({ read }) => read))
    countTraffic('forward', 1)
    const response = await network.request(peerId, REMOTE_READ_PROTOCOL, payload, { timeoutMs: RESPONSE_LIMIT_MS })
    const outcomes = decodeList(response) as readonly RemoteOutcome[]
    countTraffic('forwardedRequest', outcomes.filter((outcome) => typeof outcome === 'object').length)
    return outcomes
  }
}
