import { createChecker, JoinRoleSchema } from '@dbcluster/protocol'
import { type Static, Type } from '@sinclair/typebox'

/* The join protocol. Each connection has one request. Answers are open to new fields, because the inviter may be newer. */

/** Ports of a joiner that one request may have dialled. */
export const PORTS_MAX = 8

/** Accepts the id of a network. */
export const NetworkIdSchema = Type.String({ pattern: '^[0-9a-f]{32}$' })
/** Accepts the secret of an invitation. */
export const SecretSchema = Type.String({ pattern: '^[\\w-]{43}$' })

const Port = Type.Integer({ minimum: 1, maximum: 65_535 })
const Host = Type.String({ maxLength: 253 })
const claim = { secret: SecretSchema, role: JoinRoleSchema, networkId: NetworkIdSchema }

const JoinRequestSchema = Type.Union([
  Type.Object({ type: Type.Literal('ports'), ...claim, host: Host, ports: Type.Array(Port, { maxItems: PORTS_MAX }) }),
  Type.Object({ type: Type.Literal('welcome'), ...claim }),
])
/** A request of a joiner: to dial its ports back, or to send the {@link Welcome}. */
export type JoinRequest = Static<typeof JoinRequestSchema>
/** Checks a {@link JoinRequest}. */
export const JOIN_REQUEST = createChecker(JoinRequestSchema)

const PortsAnswerSchema = Type.Object({
  /** For each port of the request: why the inviter did not reach the joiner there, or null. */
  faults: Type.Array(Type.Union([Type.String(), Type.Null()])),
  /** A Raft port on which the inviter waits for the joiner. Absent if none is free. */
  raft: Type.Optional(Type.Object({ host: Host, port: Port })),
})
/** The answer to a request `ports`. */
export type PortsAnswer = Static<typeof PortsAnswerSchema>
/** Checks a {@link PortsAnswer}. */
export const PORTS_ANSWER = createChecker(PortsAnswerSchema)

const KeyPath = Type.Array(Type.Union([Type.String(), Type.Integer()]))

const WelcomeSchema = Type.Object({
  /** The texts of the key files. A gateway gets no cluster key. */
  networkKey: Type.String(),
  clusterKey: Type.Optional(Type.String()),
  /** Multiaddrs of the members that are up, the inviter first. */
  peers: Type.Array(Type.String()),
  /** Keys of the configuration with their values. */
  settings: Type.Array(Type.Object({ path: KeyPath, value: Type.Unknown() })),
  /** The files that such keys name. */
  files: Type.Array(
    Type.Object({ path: KeyPath, name: Type.String({ pattern: '^[a-z0-9-]+\\.[a-z]+$' }), text: Type.String() }),
  ),
})
/** Everything that a machine needs to start as a node or as a gateway. */
export type Welcome = Static<typeof WelcomeSchema>
/** Checks a {@link Welcome}. */
export const WELCOME = createChecker(WelcomeSchema)
