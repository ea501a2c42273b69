import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import { connect as connectTls } from 'node:tls'
import type { ReplicaSpec } from '../arguments/replica-spec.js'
import type { RqliteClient } from '../client/rqlite-client.js'
import { ENTRIES_OF_TERM_0, RAFT, termIn } from '../internals/raft-wire.js'
import { raftTls } from '../security/raft-tls.js'

/** One that does not answer for so long is asked for its status, which finds out why. */
const LIMIT_MS = 1_000
/** A database that is asked about again within this time gets a connection. When nobody needed that for so long, it is closed. */
const BUSY_MS = 10_000
/**
 * Two confirmations this close together need no check of the term. Another leader in between could have acknowledged only writes that a
 * `weak` read may miss after a change of leader: this is the shortest lease of a Raft leader.
 */
const GAP_MAX_MS = 250
/** The term is checked this often all the same. */
const TERM_CHECK_MS = 1_000

/**
 * Makes the question whether a replica that was seen leading in a term still does. False also when that is not known: then its status tells,
 * which takes five times as much of the processor.
 */
export const stillLeads = (
  spec: ReplicaSpec,
  client: RqliteClient,
  signal: AbortSignal,
): ((term: number) => Promise<boolean>) => {
  const line = new RaftLine(spec, signal)
  let last = { term: 0, confirmedMs: 0, termCheckedMs: 0 }
  return async (term) => {
    if (!line.isOpen()) return false
    const nowMs = performance.now()
    const isRecent = term === last.term && nowMs - last.termCheckedMs < TERM_CHECK_MS
    try {
      // Should it be deposed and elected again between the two answers, it still has all that was acknowledged before the question.
      const leads = client.query([{ sql: 'SELECT 1' }], { level: 'weak', timeoutMs: LIMIT_MS })
      let [present] = await Promise.all([isRecent ? term : line.term(), leads])
      const isGap = isRecent && performance.now() - last.confirmedMs > GAP_MAX_MS
      if (isGap) present = await line.term()
      last = { term: present, confirmedMs: nowMs, termCheckedMs: isRecent && !isGap ? last.termCheckedMs : nowMs }
      return present === term
    } catch {
      return false
    }
  }
}

/** A connection to the Raft port of a replica. */
class RaftLine {
  readonly #spec: ReplicaSpec
  #socket: Socket | undefined
  #isReady = false
  #neededMs = Number.NEGATIVE_INFINITY

  constructor(spec: ReplicaSpec, signal: AbortSignal) {
    this.#spec = spec
    signal.addEventListener('abort', () => this.#socket?.destroy(), { once: true })
  }

  /** Whether a question can be sent now. It soon can if this is asked again and again. */
  isOpen(): boolean {
    const nowMs = performance.now()
    if (this.#socket === undefined && nowMs - this.#neededMs < BUSY_MS) this.#connect()
    this.#neededMs = nowMs
    return this.#isReady
  }

  /** The term that the replica is in. One question at a time. @throws Error without an answer */
  async term(): Promise<number> {
    const socket = this.#socket
    const signal = AbortSignal.timeout(LIMIT_MS)
    socket?.write(ENTRIES_OF_TERM_0)
    try {
      for (let answer = Buffer.alloc(0); socket !== undefined; ) {
        const [bytes] = (await once(socket, 'data', { signal })) as [Buffer]
        answer = Buffer.concat([answer, bytes])
        const term = termIn(answer)
        if (term !== undefined) return term
      }
      throw new Error('the connection is closed')
    } catch (error) {
      socket?.destroy()
      throw error
    }
  }

  #connect(): void {
    const [to, tls] = [{ host: this.#spec.raftHost, port: this.#spec.raftPort }, raftTls(this.#spec)]
    const socket = tls === undefined ? connect(to) : connectTls({ ...to, ...tls })
    this.#socket = socket
    socket.once(tls === undefined ? 'connect' : 'secureConnect', () => {
      socket.write(RAFT)
      this.#isReady = true
    })
    socket.on('close', () => {
      this.#socket = undefined
      this.#isReady = false
    })
    socket.on('error', () => socket.destroy())
    socket.setTimeout(BUSY_MS, () => socket.destroy())
    socket.setNoDelay(true)
    socket.unref()
  }
}
