/** The messages that the host sends to a Raft port (`net_transport.go` and `raft.go` of hashicorp/raft). Their bodies are MessagePack. */
import { pack, Unpacker } from './msgpack.js'

/** The first byte of a connection tells rqlite that Raft's own protocol follows. */
export const RAFT = Buffer.from([1])

/** A request that has no field but the version of the protocol. */
const EMPTY_REQUEST = [0x81, 0xaf, ...Buffer.from('ProtocolVersion'), 3]

/** `AppendEntries` of term 0. Each replica refuses that, names its own term, and does nothing else. */
export const ENTRIES_OF_TERM_0 = Buffer.from([0, ...EMPTY_REQUEST])

/** `TimeoutNow`: a follower that receives it stands for election at once. Leaders send it to hand over their role. */
export const TIMEOUT_NOW = Buffer.from([3, ...EMPTY_REQUEST])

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
  const Entries = commands.map(({ buffer, byteOffset, length }, at) => ({
    ...{ Index: afterIndex + 1 + at, Term: term, Type: 0 },
    Data: Buffer.from(buffer, byteOffset, length),
  }))
  const sender = { ProtocolVersion: 3, ID: Buffer.from('leader'), Addr: Buffer.from(leader), Term: term }
  const place = { PrevLogEntry: afterIndex, PrevLogTerm: term, LeaderCommitIndex: afterIndex + commands.length }
  return Buffer.concat([Buffer.from([0]), pack({ ...sender, ...place, Entries })])
}

/** Whether a response to {@link appendEntries} reports success; undefined while bytes are missing. */
export const isAppended = (response: Buffer): boolean | undefined => {
  try {
    const values = new Unpacker(response)
    return String(values.next()) === '' && values.nextMap().Success === true
  } catch (error) {
    return (error as Error).name === 'RangeError' ? undefined : false
  }
}

/** Begins a response without an error. */
const NO_ERROR = 0xa0
const TERM = Buffer.from([0xa4, ...Buffer.from('Term')])

/**
 * The term in a response to {@link ENTRIES_OF_TERM_0}. It is the last field, so the result is undefined while bytes are missing.
 * @throws Error when the response is an error
 */
export const termIn = (response: Buffer): number | undefined => {
  if (response[0] !== NO_ERROR) throw new Error('the request was refused')
  const at = response.lastIndexOf(TERM) + TERM.length
  const first = response[at]
  if (at < TERM.length || first === undefined) return undefined
  // Up to 127 the value itself, else how many bytes it has.
  if (first < 0x80) return first
  const size = 2 ** (first - 0xcc)
  return response.length > at + size ? Number(`0x${response.toString('hex', at + 1, at + 1 + size)}`) : undefined
}
