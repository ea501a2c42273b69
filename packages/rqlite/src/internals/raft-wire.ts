/** The messages that the host sends to a Raft port (`net_transport.go` and `raft.go` of hashicorp/raft). Their bodies are MessagePack. */
import { type Packed, pack, unpackAll } from './msgpack.js'

/** The first byte of a connection tells rqlite that Raft's own protocol follows. */
export const RAFT = Buffer.from([1])

/** A request that has no field but the version of the protocol. */
const EMPTY_REQUEST = pack({ ProtocolVersion: 3 })

/** `AppendEntries` of term 0. Each replica refuses that, names its own term, and does nothing else. */
export const ENTRIES_OF_TERM_0 = Buffer.from([0, ...EMPTY_REQUEST])

/** `TimeoutNow`: a follower that receives it stands for election at once. Leaders send it to hand over their role. */
export const TIMEOUT_NOW = Buffer.from([3, ...EMPTY_REQUEST])

/** `RequestVote` of a candidate with an empty log. It earns no vote, but a replica in a lower term becomes a follower in this one. */
export const voteForNobody = (term: number): Buffer =>
  Buffer.concat([Buffer.from([1]), pack({ ProtocolVersion: 3, Term: term, LeadershipTransfer: true })])

/** Commands that a leader has committed. */
export interface CommittedCommands {
  /** The Raft address of the sender. */
  readonly leader: string
  /** Of the commands, and of the entry before them. */
  readonly term: number
  readonly afterIndex: number
  readonly commands: readonly Uint8Array[]
}

/** `AppendEntries` with commands that the receiver applies at once. */
export const appendEntries = ({ leader, term, afterIndex, commands }: CommittedCommands): Buffer => {
  const Entries = commands.map((Data, at) => ({ Index: afterIndex + 1 + at, Term: term, Type: 0, Data }))
  const sender = { ProtocolVersion: 3, ID: 'leader', Addr: leader, Term: term }
  const position = { PrevLogEntry: afterIndex, PrevLogTerm: term, LeaderCommitIndex: afterIndex + commands.length }
  return Buffer.concat([Buffer.from([0]), pack({ ...sender, ...position, Entries })])
}

/** Whether a response to {@link appendEntries} reports success; undefined while bytes are missing. */
export const isAppended = (response: Buffer): boolean | undefined => {
  try {
    const [error, body] = unpackAll(response) as [Buffer?, Packed?]
    return body && String(error) === '' && body.Success === true
  } catch (error) {
    return (error as Error).name === 'RangeError' ? undefined : false
  }
}
