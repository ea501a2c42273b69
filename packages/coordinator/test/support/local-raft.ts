import { type DatabaseRecord, DbClusterError, type Decree, type ReplicaAssignment } from '@dbcluster/protocol'
import type { RaftPeer } from '@dbcluster/rqlite'
import type { CoordinatorEffect, CoordinatorEvent } from '../../src/core/events.js'
import type { HostQuestion } from '../../src/core/host-questions.js'
import { subjectOf } from '../../src/core/network/addresses.js'

/** One cluster's Raft as far as repairs see it: voters, a leader among those that are up, an index that grows. */
export class LocalRaft {
  voters: RaftPeer[]
  leader: string
  index = 10
  /** How far each node's log goes, where a test is about that. */
  readonly lastIndexes = new Map<string, number>()
  /** Nodes whose rqlited knows of no leader, though there is one. */
  readonly blind = new Set<string>()
  /** What comes of an attempt to shorten its log. */
  cutting: 'works' | 'fails' | 'hangs' = 'works'
  /** Raft ports of newcomers that are up, and can be reached. */
  readonly listening = new Set<number>()
  /** Newcomers that start from now on cannot be reached. */
  isCutOff = false
  /** What happened to the configuration and around it, in order. */
  readonly history: string[] = []

  /** With the addresses that the replicas have taken at their first start. */
  static of(record: DatabaseRecord): LocalRaft {
    return new LocalRaft({
      replicas: record.decree.replicas.map((one) => ({ ...one, ...subjectOf(record, one.peerId) })),
    })
  }

  constructor(decree: Pick<Decree, 'replicas'>) {
    this.voters = decree.replicas.map(({ raftId, host, raftPort }) => ({ id: raftId, address: `${host}:${raftPort}` }))
    this.leader = this.voters[0]?.id ?? ''
  }

  /** Performs what a core asks of its rqlited; undefined where the effect is none of Raft's. */
  perform(peerId: string, effect: CoordinatorEffect): CoordinatorEvent | undefined {
    switch (effect.type) {
      case 'lookAtRaft':
        return this.#look(peerId, effect)
      case 'dialReplica':
        if (!this.listening.has(effect.raftPort)) return { type: 'answered', question: effect, answer: false }
        this.history.push('dialled')
        return { type: 'answered', question: effect, answer: true }
      case 'shortenLog':
        this.history.push('shortened')
        if (this.cutting === 'hangs') return undefined
        if (this.cutting === 'works') return { type: 'answered', question: effect }
        return { type: 'answered', question: effect, error: new DbClusterError('INTERNAL', 'no room') }
      case 'removeVoter':
        this.remove(effect.raftId)
        return { type: 'answered', question: effect }
      case 'surveyReplica': {
        const lastLogIndex = this.lastIndexes.get(peerId) ?? this.index
        const leaderId = this.leader === '' ? undefined : this.leader
        const answer = { ...this.#logOf(lastLogIndex), raftId: peerId, isLeader: false, leaderId }
        return { type: 'answered', question: effect, answer }
      }
      default:
        return undefined
    }
  }

  join({ raftId, host, raftPort }: ReplicaAssignment): void {
    this.index += 1
    this.history.push(`joined ${raftId.split('.')[0]}`)
    this.voters = [...this.voters, { id: raftId, address: `${host}:${raftPort}` }]
  }

  /** A replica that starts for a recovery becomes the only voter. */
  recover(raftId: string): void {
    this.history.push(`recovered from ${raftId.split('.')[0]}`)
    this.voters = this.voters.filter(({ id }) => id === raftId)
    this.leader = raftId
    this.index = 3 // a new history may begin lower than the old one ended
  }

  remove(raftId: string): void {
    this.index += 1
    this.history.push(`removed ${raftId.split('.')[0]}`)
    this.voters = this.voters.filter(({ id }) => id !== raftId)
    if (this.leader === raftId) this.leader = this.voters[0]?.id ?? ''
  }

  #logOf(lastLogIndex: number) {
    return { lastLogIndex, lastLogTerm: 2, commitIndex: lastLogIndex, voters: this.voters }
  }

  #look(peerId: string, question: HostQuestion<'lookAtRaft'>): CoordinatorEvent {
    const own = this.voters.find(({ id }) => id.startsWith(`${peerId}.`))
    if (question.prove) this.index += 1
    if (own === undefined || (question.prove && this.leader === '')) return { type: 'answered', question }
    const isLeader = own.id === this.leader
    const leaderId = this.leader === '' || this.blind.has(peerId) ? undefined : this.leader
    const answer = { raftId: own.id, isLeader, leaderId, ...this.#logOf(this.index) }
    return { type: 'answered', question, answer }
  }
}
