import { type Static, Type } from '@sinclair/typebox'

/** The libp2p protocol on which nodes report on their running replicas. Its packets get no response. */
export const RAFT_REPORT_PROTOCOL = '/dbcluster/raft/1'

const CLOSED = { additionalProperties: false }
const id = Type.String({ maxLength: 100 })
const count = Type.Integer({ minimum: 0 })
const flag = Type.Optional(Type.Literal(true))

const RaftReportSchema = Type.Object(
  {
    /** A `seeker` has lost its leader, and agrees to an election. */
    role: Type.Union([
      Type.Literal('down'),
      Type.Literal('follower'),
      Type.Literal('seeker'),
      Type.Literal('candidate'),
      Type.Literal('leader'),
    ]),
    term: count,
    /** Where the log of a seeker or of an idle leader ends. A follower repeats its leader's index when it has applied that entry. */
    index: Type.Optional(count),
    /** The term of a seeker's last entry. */
    logTerm: Type.Optional(count),
    /** The node that the leader hands its role to. */
    heir: Type.Optional(id),
    /** The follower needs a leader that runs. */
    isBusy: flag,
    /** The follower's rqlited has not heard from the leader. */
    isLost: flag,
    /** The follower can be an heir. */
    mayLead: flag,
  },
  CLOSED,
)
/** What a node reports on one replica. `packages/rqlite/SPEC.md` has the rules. */
export type RaftReport = Static<typeof RaftReportSchema>

/** One heartbeat for all databases that two nodes share. */
export const RaftPacketSchema = Type.Object(
  {
    /** Changes with the reports, and never repeats. */
    version: id,
    /** The version of the receiver's reports that the sender has. */
    has: id,
    /** How many databases the sender leads. */
    leads: count,
    /** By the cluster id and recovery of their database. Absent if the receiver has this version. */
    reports: Type.Optional(Type.Record(Type.String(), RaftReportSchema, { maxProperties: 65_536 })),
    /** Level 6. `reports` has only those that have changed since this version, and `ended` the keys of those that are gone. */
    since: Type.Optional(id),
    ended: Type.Optional(Type.Array(Type.String(), { maxItems: 65_536 })),
  },
  CLOSED,
)
export type RaftPacket = Static<typeof RaftPacketSchema>
