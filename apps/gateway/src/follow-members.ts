import { isDeepStrictEqual } from 'node:util'
import type { Libp2pTransport } from '@dbcluster/client/libp2p'
import {
  createChecker,
  decodeMessage,
  type Logger,
  MEMBERS_PROTOCOL,
  type MemberList,
  MemberListSchema,
} from '@dbcluster/protocol'
import type { MembersFile } from './members-file.js'

/** The time between two polls. A connection that opens or closes starts one at once. */
const POLL_MS = 10_000
const REQUEST_TIMEOUT_MS = 3_000

/** Collaborators of {@link followMembers}. */
export interface FollowComponents {
  readonly network: Libp2pTransport['network']
  readonly file: MembersFile
  readonly logger: Logger
}

/**
 * Keeps a connection to every member of the network, beginning with those in the file. Call it before the network starts.
 * @returns a function that stops it, and resolves when the file is written
 */
export const followMembers = async ({ network, file, logger }: FollowComponents): Promise<() => Promise<void>> => {
  const checker = createChecker(MemberListSchema)
  const stopping = new AbortController()
  let known: MemberList | undefined

  const adopt = (list: MemberList): void => {
    const peerIds = list.members.map(({ peerId }) => peerId)
    for (const { peerId } of known?.members ?? []) if (!peerIds.includes(peerId)) network.unwant(peerId)
    for (const { peerId, multiaddrs } of list.members) network.want(peerId, multiaddrs)
    if (list.epoch !== known?.epoch)
      logger.info('Following the members', { members: peerIds.length, epoch: list.epoch })
    known = list
  }
  const ask = (peerId: string): Promise<readonly MemberList[]> =>
    network
      .request(peerId, MEMBERS_PROTOCOL, new Uint8Array(), { signal: stopping.signal, timeoutMs: REQUEST_TIMEOUT_MS })
      .then((response) => [checker.check(decodeMessage(response))])
      // The node is down, or has no roster yet.
      .catch(() => [])
  const poll = async (): Promise<void> => {
    const list = newest((await Promise.all(network.connectedPeers().map(ask))).flat(), known)
    if (list === undefined) return
    if (!isDeepStrictEqual(list, known)) adopt(list)
    await file.write(list)
  }

  let polls = Promise.resolve()
  let isQueued = false
  const queuePoll = (): void => {
    if (isQueued || stopping.signal.aborted) return
    isQueued = true
    polls = polls.then(() => {
      isQueued = false
      return poll()
    })
  }

  const stored = await file.read()
  if (stored !== undefined) adopt(stored)
  network.onPeerConnected(queuePoll)
  network.onPeerDisconnected(queuePoll)
  const timer = setInterval(queuePoll, POLL_MS).unref()
  return () => {
    clearInterval(timer)
    stopping.abort()
    return polls
  }
}

/** A node that was away or was removed has an old roster. A node without its data may have founded another network. */
const newest = (lists: readonly MemberList[], known: MemberList | undefined): MemberList | undefined => {
  const ours = lists.filter(({ networkId }) => networkId === known?.networkId)
  const candidates = ours.length === 0 ? lists : ours.filter(({ epoch }) => epoch >= (known?.epoch ?? 0))
  return candidates.toSorted((one, other) => other.epoch - one.epoch)[0]
}
