import type { Accepted, Ballot, DeclineReason, Decree, NodeMessageOf, ReplicaAssignment } from '@dbcluster/protocol'
import { laterVote } from './acceptor-memory.js'

type CreatePromise = Pick<NodeMessageOf<'DATABASE_CREATE_RESPONSE'>, 'accepted' | 'offer' | 'declined'>

/** The answers that a proposer has received for one ballot. */
export class Tally {
  readonly promises = new Map<string, CreatePromise>()
  /** Acceptors that refused to promise. */
  readonly refused = new Set<string>()

  /** Counts a promise; a repeated one changes nothing. */
  count(from: string, promise: CreatePromise): void {
    if (!this.promises.has(from)) this.promises.set(from, promise)
  }

  get votes(): readonly Accepted[] {
    return [...this.promises.values()].flatMap(({ accepted }) => accepted ?? [])
  }

  get offers(): readonly ReplicaAssignment[] {
    return [...this.promises].flatMap(([from, { offer }]) => (offer?.peerId === from ? offer : []))
  }

  get declined(): ReadonlyMap<string, DeclineReason> {
    return new Map([...this.promises].flatMap(([from, { declined }]) => (declined ? [[from, declined]] : [])))
  }

  /** Why the other nodes made no offer: `declined: full on db1 (12D3Koo…abcd), no_ports on …`, `no answer from …` */
  reasons(asked: readonly string[], labelOf: (peerId: string) => string): readonly string[] {
    const { declined, refused, promises } = this
    const declining = asked.flatMap((peerId) =>
      declined.has(peerId) ? `${declined.get(peerId)} on ${labelOf(peerId)}` : [],
    )
    const refusing = asked.filter((peerId) => refused.has(peerId)).map(labelOf)
    const silent = asked.filter((peerId) => !promises.has(peerId) && !refused.has(peerId)).map(labelOf)
    const reasons = { 'declined:': declining, 'refused by': refusing, 'no answer from': silent }
    return Object.entries(reasons).flatMap(([why, nodes]) => (nodes.length === 0 ? [] : `${why} ${nodes.join(', ')}`))
  }
}

/**
 * The vote with the highest ballot. If it is established, a majority may have chosen its decree, so the proposer must propose
 * that decree again. Lower votes do not matter: once a decree is chosen, all higher ballots propose the same one.
 */
export const highestVote = (votes: readonly Accepted[]): Accepted | undefined =>
  votes.reduce<Accepted | undefined>(laterVote, undefined)

/** The ballot above everything seen so far. */
export const nextBallot = (proposer: string, seen: readonly (Ballot | undefined)[]): Ballot => ({
  round: Math.max(0, ...seen.map((ballot) => ballot?.round ?? 0)) + 1,
  proposer,
})

/** The cluster id that stands for no cluster. */
const VOID_CLUSTER_ID = '0'.repeat(32)

/**
 * The decree "no cluster". Choosing it closes a generation whose cluster never formed, so that nodes can safely free its replicas
 * and ports. It competes in the same Paxos vote as the real clusters, so only one of them can be chosen.
 */
export const voidDecree = (decree: Decree, ballot: Ballot): Decree => ({
  ...decree,
  ballot,
  clusterId: VOID_CLUSTER_ID,
})

/** Whether a decree stands for no cluster. */
export const isVoid = (decree: Decree): boolean => decree.clusterId === VOID_CLUSTER_ID
