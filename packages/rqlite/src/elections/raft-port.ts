import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import { connect as connectTls } from 'node:tls'
import type { ReplicaSpec } from '../arguments/replica-spec.js'
import { addressOf, dial, ownAddress } from '../client/dial.js'
import { raftClientTls } from '../client/raft-tls.js'
import type { RaftView } from '../internals/raft-view.js'
import { ENTRIES_OF_TERM_0, RAFT, TIMEOUT_NOW, voteForNobody } from '../internals/raft-wire.js'
import type { Finding } from './leading.js'

const SEND_LIMIT_MS = 5_000

/** What a node does through the Raft port of its own replica. No method rejects; the status shows what has worked. */
export interface RaftPort {
  /** Starts an election. @param fromTerm the replica first becomes a follower in this term, because a candidate would do nothing */
  stand(fromTerm?: number): Promise<unknown>
  /** Makes the replica a follower in a higher term. */
  stepDown(term: number): Promise<unknown>
  probe(view: RaftView, limitMs: number): Promise<Finding>
}

export const raftPortOf = (spec: ReplicaSpec): RaftPort => ({
  stand: (fromTerm) => send(spec, fromTerm === undefined ? [TIMEOUT_NOW] : [voteForNobody(fromTerm), TIMEOUT_NOW]),
  stepDown: (term) => send(spec, [voteForNobody(term)]),
  async probe(view, limitMs) {
    const [own, hasMajority] = await Promise.all([
      send(spec, [ENTRIES_OF_TERM_0], limitMs),
      reachesMajority(spec, view, limitMs),
    ])
    if (hasMajority) return own
    return own === 'sound' ? 'cut' : 'unknown'
  },
})

/** Sends each request after the response to the one before. */
const send = async (spec: ReplicaSpec, requests: readonly Buffer[], limitMs = SEND_LIMIT_MS): Promise<Finding> => {
  const signal = AbortSignal.timeout(limitMs)
  let finding: Finding = 'frozen'
  let socket: Socket | undefined
  try {
    const [to, tls] = [ownAddress(spec), raftClientTls(spec)]
    socket = tls === undefined ? connect(to) : connectTls({ ...to, ...tls })
    socket.setNoDelay(true).on('error', () => undefined)
    await once(socket, tls === undefined ? 'connect' : 'secureConnect', { signal })
    finding = 'stuck'
    socket.write(RAFT)
    for (const request of requests) {
      socket.write(request)
      await once(socket, 'data', { signal })
    }
    return 'sound'
  } catch {
    return signal.aborted ? finding : 'unknown'
  } finally {
    socket?.destroy()
  }
}

const reachesMajority = (spec: ReplicaSpec, { voters }: RaftView, limitMs: number): Promise<boolean> =>
  new Promise((resolve) => {
    let reached = 0
    const dials = voters.map(async ({ id, address }) => {
      if (id === spec.raftId || (await dial(addressOf(address), spec, limitMs)) === 'up') reached += 1
      if (reached > voters.length / 2) resolve(true)
    })
    void Promise.allSettled(dials).then(() => resolve(false))
  })
