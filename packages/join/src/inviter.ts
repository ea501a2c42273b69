import { timingSafeEqual } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { BurstDetector } from '@dbcluster/base'
import type { PortRange, SharedFile, SharedSettings } from '@dbcluster/config'
import type { Coordinator } from '@dbcluster/coordinator'
import { type Entrance, formatSwarmKey, type Network } from '@dbcluster/network'
import {
  type AuditLog,
  DbClusterError,
  decodeMessage,
  encodeMessage,
  type InviteResult,
  type JoinRole,
  type Logger,
  toDbClusterError,
} from '@dbcluster/protocol'
import { formatClusterKey, type NetworkKeys } from '@dbcluster/runtime'
import { addressForOthers } from './address-for-others.js'
import { type Invitation, Invitations, timeOf } from './invitations.js'
import { JOIN_REQUEST, type JoinRequest, type PortsAnswer, type Welcome } from './messages.js'
import { offerPort, probePort } from './port-probe.js'
import { entranceKeyOf, hashOf } from './token.js'

/** Connections with one token in a minute; further ones are closed at once. A join takes two. */
export const CONNECTIONS_PER_MINUTE = 20
/** How long the inviter listens on a Raft port for a joiner, and how many ports it tries for that. */
const OFFER_MS = 10_000
const OFFER_TRIES = 32

/** What a node hands to joiners. */
export interface InviterInit {
  readonly dataDir: string
  readonly keys: NetworkKeys
  readonly shared: SharedSettings
  /** `node.advertise_address` */
  readonly address: string
  readonly raftPorts: PortRange
}

/** What an {@link Inviter} works with. */
export interface InviterComponents {
  readonly coordinator: Pick<Coordinator, 'roster' | 'admitted' | 'nodes' | 'admissionRisk'>
  readonly network: Pick<Network, 'peerId' | 'multiaddrs' | 'connectedPeers'>
  readonly audit: AuditLog
  readonly logger: Logger
  /** Milliseconds since 1970. */
  readonly nowMs: () => number
}

/** Reads the invitations of a node. */
export const openInviter = async (init: InviterInit, components: InviterComponents): Promise<Inviter> => {
  const invitations = new Invitations(join(init.dataDir, 'invitations.json'), components.nowMs)
  await invitations.load(components.logger)
  return new Inviter(init, components, invitations)
}

/** The node's side of a join: it makes invitations, and answers the machines that bring one. */
export class Inviter {
  readonly #init: InviterInit
  readonly #components: InviterComponents
  readonly #invitations: Invitations
  /** By the hash of their invitation. */
  #entrances: ReadonlyMap<string, Entrance> = new Map()

  constructor(init: InviterInit, components: InviterComponents, invitations: Invitations) {
    this.#init = init
    this.#components = components
    this.#invitations = invitations
  }

  /** @throws DbClusterError `NOT_ADMITTED`, `CONFLICT`, `OVERLOADED`, `STORE_WRITE_FAILED` */
  async invite(role: JoinRole, hash: string): Promise<InviteResult> {
    const networkId = this.#requireNetwork()
    const risk = role === 'node' ? this.#components.coordinator.admissionRisk : undefined
    if (risk !== undefined)
      throw new DbClusterError('CONFLICT', `the network admits no node now: ${risk.reason}`, { hint: risk.advice })
    const invitation = await this.#invitations.add({ role, hash, keys: fingerprintOf(this.#init.keys) })
    return { inviter: this.#ownAddress(), network_id: networkId, expires_at: timeOf(invitation) }
  }

  /** One for each invitation, so that the use of one token cannot hinder another. */
  entrances(): readonly Entrance[] {
    const entranceOf = (one: Invitation): Entrance => this.#entrances.get(one.hash) ?? this.#openEntrance(one)
    this.#entrances = new Map(this.#invitations.all.map((one) => [one.hash, entranceOf(one)]))
    return [...this.#entrances.values()]
  }

  #openEntrance(invitation: Invitation): Entrance {
    const { audit, nowMs } = this.#components
    const connections = new BurstDetector(CONNECTIONS_PER_MINUTE, 60_000)
    return {
      key: entranceKeyOf(invitation.hash),
      admits: () => {
        if (connections.isBurst(nowMs())) return false
        connections.record(nowMs())
        return true
      },
      answer: async (from, payload) => {
        const entry = { action: 'join', subject: `invited ${invitation.role}`, from } as const
        try {
          const request = JOIN_REQUEST.check(decodeMessage(payload))
          const answer = await this.#answer(invitation, from, request)
          audit.record({ ...entry, operation: request.type, outcome: 'done' })
          return encodeMessage(answer)
        } catch (error) {
          const { code, status } = toDbClusterError(error)
          audit.record({ ...entry, outcome: status < 500 ? 'refused' : 'failed', code })
          throw error
        }
      },
    }
  }

  async #answer({ hash, role, keys }: Invitation, from: string, request: JoinRequest): Promise<PortsAnswer | Welcome> {
    const hasSecret = timingSafeEqual(Buffer.from(hashOf(request.secret)), Buffer.from(hash))
    if (!hasSecret || request.role !== role || request.networkId !== this.#requireNetwork())
      throw new DbClusterError('UNAUTHENTICATED', 'the token differs from the one that this node has made', {
        hint: 'copy the whole line that `dbcluster invite` has printed',
      })
    // The operator may have exchanged the keys to lock out the machine that holds this token.
    if (keys !== fingerprintOf(this.#init.keys))
      throw new DbClusterError('UNAUTHENTICATED', 'the token is older than the keys of the network', {
        hint: 'run `dbcluster invite` again',
      })
    // A gateway's token must not make this node dial addresses of the joiner's choice.
    if (request.type === 'ports' && role !== 'node')
      throw new DbClusterError('FORBIDDEN', 'only the ports of a node are checked')
    await this.#invitations.bind(hash, from)
    if (request.type === 'welcome') return await this.#welcome(role)
    const faults = await Promise.all(request.ports.map((port) => probePort(request.host, port, from)))
    return { faults, ...(await this.#offerRaftPort()) }
  }

  /** No other step checks the ports of a network's first node. */
  async #offerRaftPort(): Promise<Pick<PortsAnswer, 'raft'>> {
    const { address: host, raftPorts } = this.#init
    for (let port = raftPorts.end; port >= Math.max(raftPorts.start, raftPorts.end - OFFER_TRIES); port -= 1) {
      const server = await offerPort(host, port, this.#components.network.peerId).catch(() => undefined)
      if (server === undefined) continue
      server.once('connection', () => server.close())
      setTimeout(() => server.close(), OFFER_MS).unref()
      return { raft: { host, port } }
    }
    return {}
  }

  async #welcome(role: JoinRole): Promise<Welcome> {
    const { keys, shared } = this.#init
    const { coordinator, network } = this.#components
    const up = network.connectedPeers()
    const others = coordinator
      .nodes()
      .filter(({ peerId }) => up.includes(peerId))
      .flatMap(({ info }) => addressForOthers(info.value.multiaddrs, info.value.address ?? '') ?? [])
    const common = { networkKey: formatSwarmKey(keys.networkKey), peers: [this.#ownAddress(), ...others] }
    const settings = shared[role].map(({ path, value }) => ({ path: [...path], value }))
    if (role === 'gateway') return { ...common, settings, files: [] }
    const files = await Promise.all(shared.nodeFiles.map(readShared))
    return { ...common, clusterKey: formatClusterKey(keys.clusterKey), settings, files }
  }

  #ownAddress(): string {
    return addressForOthers(this.#components.network.multiaddrs(), this.#init.address) ?? ''
  }

  /** @returns the id of the network, if this node can hand out its keys */
  #requireNetwork(): string {
    const { roster, admitted } = this.#components.coordinator
    if (roster === undefined || !admitted)
      throw new DbClusterError('NOT_ADMITTED', 'the inviting node is not a member of a network yet', {
        hint: 'run `dbcluster invite` on a member',
      })
    const { acceptedNetworkKeys, acceptedClusterKeys } = this.#init.keys
    if (acceptedNetworkKeys.length + acceptedClusterKeys.length > 0)
      throw new DbClusterError('CONFLICT', 'a key of the network is being exchanged', {
        hint: 'finish that first (docs/configuration.md#exchanging-a-key)',
      })
    return roster.networkId
  }
}

const fingerprintOf = ({ networkKey, clusterKey }: NetworkKeys): string =>
  hashOf(formatSwarmKey(networkKey) + formatClusterKey(clusterKey))

const readShared = async ({ path, name, file }: SharedFile): Promise<Welcome['files'][number]> => {
  const text = await readFile(file, 'utf8').catch((cause: Error) => {
    throw new DbClusterError('KEY_MISSING', `the inviting node cannot read ${path.join('.')}: ${cause.message}`, {
      hint: 'put the file back, or run `dbcluster invite` on another node',
      cause,
    })
  })
  return { path: [...path], name, text }
}
