import type { Placement } from '@dbcluster/protocol'
import type { Command, Entry, Voter } from './entry.js'
import { RaftLog } from './raft-log.js'
import type { RaftServer } from './raft-server.js'

/** Told of what Raft must never do: it can only come from how it is used. */
export type OnBroken = (invariant: string, message: string) => void

/**
 * All that ever happened in one history of one cluster id, as somebody sees it who sees everything. Each recovery from one
 * replica alone begins a new history.
 */
export class ClusterRecord {
  readonly clusterId: string
  readonly recovery: number
  readonly name: string
  /** The most voters that were ever in its committed configuration. */
  peakVoters = 0
  /** The members whose disks were set back together with a majority. */
  readonly setBackIds = new Set<string>()
  readonly #onBroken: OnBroken
  readonly #committed: Entry[] = []
  readonly #leaders = new Map<number, string>()
  readonly #held = new Map<string, number>()
  readonly #first = new RaftLog()
  #voters: readonly Voter[] = []
  #copyTerm = 0
  #survivor: string | undefined
  /** Entries that it had from the history before. */
  #beganWith = 0

  constructor(init: {
    readonly clusterId: string
    readonly recovery: number
    readonly name: string
    readonly onBroken: OnBroken
  }) {
    this.clusterId = init.clusterId
    this.recovery = init.recovery
    this.name = init.name
    this.#onBroken = init.onBroken
  }

  /** Entries that were committed, in order. */
  get log(): readonly Entry[] {
    return this.#committed
  }

  /** The newest configuration that was committed. */
  get voters(): readonly Voter[] {
    return this.#voters
  }

  /** Whether it took a write since it began. */
  get hasServed(): boolean {
    return this.#committed.slice(this.#beganWith).some(({ command }) => command.kind === 'write')
  }

  get lastCommitted(): number {
    return this.#committed.length
  }

  /** How much of what was committed this member ever acknowledged to hold. */
  heldBy(raftId: string): number {
    return this.#held.get(raftId) ?? 0
  }

  /** The disks of these nodes were set back, and an operator will accept that. What was committed must still stay. */
  setBack(peerIds: readonly string[]): void {
    for (const raftId of this.#voters
      .map(({ id }) => id)
      .filter((id) => peerIds.some((peerId) => id.startsWith(`${peerId}.`)))) {
      this.#held.set(raftId, 0)
      this.setBackIds.add(raftId)
    }
  }

  holds(server: RaftServer): void {
    const index = Math.min(server.log.lastIndex, this.#committed.length)
    if (index > this.heldBy(server.id)) this.#held.set(server.id, index)
  }

  elected(server: RaftServer): void {
    const { term } = server.log
    const known = this.#leaders.get(term)
    if (known !== undefined && known !== server.id)
      this.#onBroken('I4 one leader', `${this.name}: ${known} and ${server.id} were both elected in term ${term}`)
    this.#leaders.set(term, server.id)
  }

  /** These indices of a leader's log are committed now: for good. */
  committed(leader: RaftServer, from: number, to: number): void {
    for (let index = from; index <= to; index += 1) {
      const entry = leader.log.entry(index)
      if (entry === undefined) continue
      const known = this.#committed[index - 1]
      if (known === undefined) this.#committed[index - 1] = entry
      else if (known !== entry)
        this.#onBroken(
          'I4 committed for good',
          `${this.name}: ${leader.id} commits another entry ${index} (term ${entry.term}) than the one committed before (term ${known.term})`,
        )
      if (entry.command.kind === 'config' && known === undefined) this.#changed(entry.command.voters)
    }
  }

  /** A shared log has committed a delta, which was made on the entry `base`. Its writer is the only leader of its term. */
  took(entry: Entry, base: Pick<Entry, 'index' | 'term'>): void {
    const { index = 0, term = 0 } = this.#committed.at(-1) ?? {}
    if (index !== base.index || term !== base.term)
      this.#onBroken(
        'I4 committed for good',
        `${this.name}: a delta on ${base.term}/${base.index} is committed, but the database is at ${term}/${index}`,
      )
    if ([...this.#leaders.keys()].some((led) => led >= entry.term))
      this.#onBroken('I4 one leader', `${this.name}: a delta has the term ${entry.term}, which a leader has reached`)
    this.#committed.push(entry)
  }

  /** An operator has given up the deltas after this index, with their log. */
  giveUp(index: number): void {
    this.#committed.length = Math.min(this.#committed.length, index)
  }

  /**
   * A node writes the first state of a replica. All replicas get the same entries, which count as committed.
   * @returns the log of that replica
   */
  written(raftId: string, commands: readonly Command[]): RaftLog {
    if (this.#held.has(raftId)) this.#onBroken('I6 written once', `${this.name}: ${raftId} gets its first state again`)
    if (this.#first.lastIndex === 0) {
      this.#first.term = 1
      this.#committed.push(...commands.map((command) => this.#first.append(1, command)))
      this.#voters = this.#first.voters
    }
    this.#held.set(raftId, commands.length)
    this.peakVoters += 1
    return this.#first.copy()
  }

  /** A node has stored a placement. If that is the first news of a copy, the voters change here, without an entry. */
  placed({ copyTerm = 0, replicas, epoch }: Placement): void {
    if (copyTerm <= this.#copyTerm) return
    this.#copyTerm = copyTerm
    this.#voters = replicas.map(({ raftId, host, raftPort }) => ({ id: raftId, address: `${host}:${raftPort}` }))
    for (const { raftId } of replicas) if (!this.#held.has(raftId)) this.#held.set(raftId, epoch)
  }

  /** An operator let this member go on alone: what it has counts as committed, and nobody else belongs to it. */
  begins(survivor: string, log: RaftLog, before: ClusterRecord | undefined): void {
    if (this.#survivor !== undefined && this.#survivor !== survivor)
      this.#onBroken('I1 one recovery', `${this.name}: ${this.#survivor} and ${survivor} both went on alone`)
    this.#survivor = survivor
    this.#copyTerm = before === undefined ? 0 : before.#copyTerm
    this.peakVoters = before?.peakVoters ?? 0
    this.#committed.length = 0
    this.#committed.push(...log.entries())
    this.#beganWith = this.#committed.length
    this.#held.set(survivor, log.lastIndex)
    this.#voters = log.voters
  }

  /**
   * I3: one voter comes or goes at a time. Majorities are counted by ids, not by addresses: a member that
   * came up as it was, while the others recovered, leads with the addresses that it knows.
   */
  #changed(voters: readonly Voter[]): void {
    const before = new Set(this.#voters.map(({ id }) => id))
    const after = new Set(voters.map(({ id }) => id))
    const gone = [...before].filter((id) => !after.has(id))
    const come = [...after].filter((id) => !before.has(id))
    if (gone.length + come.length > 1)
      this.#onBroken('I3 one at a time', `${this.name}: [${come}] come and [${gone}] go in one change`)
    this.#voters = voters
    this.peakVoters = Math.max(this.peakVoters, voters.length)
  }

  /** A member has found another replica at the address of a voter. It would count that one's votes and acknowledgements. */
  mistaken(server: RaftServer, voter: Voter, found: RaftServer): void {
    this.#onBroken('I4 one address', `${this.name}: ${server.id} takes ${found.id} at ${voter.address} for ${voter.id}`)
  }

  /** A member gives up what it knew as committed. */
  overwritten(server: RaftServer, index: number): void {
    this.#onBroken(
      'I4 committed for good',
      `${this.name}: entry ${index} was committed and is overwritten on ${server.id}`,
    )
  }

  /** The last committed write to a register. */
  valueOf(key: string): number | undefined {
    for (let at = this.#committed.length - 1; at >= 0; at -= 1) {
      const command = this.#committed[at]?.command
      if (command?.kind === 'write' && command.write.key === key) return command.write.value
    }
    return undefined
  }
}
