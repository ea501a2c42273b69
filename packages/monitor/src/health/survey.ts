import { OLDEST_LEVEL } from '@dbcluster/protocol'
import { type Static, Type } from '@sinclair/typebox'
import type { GroupPart } from '../census.js'
import { type Alerts, type CallerState, NOTICES_MAX, type Notice, NoticeSchema } from './alerts.js'
import type { HealthComponents } from './components.js'
import { RequestWindow } from './request-window.js'
import { roomOf } from './room.js'
import {
  membersUp,
  nodeNames,
  type Situation,
  type StuckNodes,
  statesOf,
  stuckNodesOf,
  type Vitals,
} from './situation.js'
import { groupsInOneZone } from './zone-majority.js'

/** The node reuses the members' reports for this time, so further dashboards add no requests to other nodes. */
const SHARE_MS = 500

const closed = { additionalProperties: false } as const
const HealthRequest = Type.Object(
  {
    from: Type.String({ maxLength: 128 }),
    isCandidate: Type.Boolean(),
    notices: Type.Array(NoticeSchema, { maxItems: NOTICES_MAX }),
  },
  closed,
)
const LeadersRequest = Type.Object({ names: Type.Array(Type.String({ maxLength: 128 })) }, closed)

interface HealthReport extends Vitals, CallerState {
  readonly notices: readonly Notice[]
}

/** The reports of one round, by peer id. */
export type HealthReports = ReadonlyMap<string, HealthReport>

/** This node's part in calling the webhook. */
export interface OwnAlerts {
  readonly alerts: Alerts
  readonly caller: () => Omit<CallerState, 'candidates'>
}

/** Collects what the members know of their health, and gives this node's part to them. */
export class Survey {
  readonly requests = new RequestWindow()
  /** The stuck writes of the last round. */
  stuck: StuckNodes = new Map()
  readonly #components: HealthComponents
  readonly #own: OwnAlerts
  readonly #gatherHealth
  readonly #gatherLeaders
  /** Members that said in their last request that they would call the webhook. */
  readonly #candidates = new Set<string>()
  #shared: { readonly reports: Promise<HealthReports>; endedMs?: number } | undefined

  constructor(components: HealthComponents, own: OwnAlerts) {
    this.#components = components
    this.#own = own
    const { reports } = components
    this.#gatherHealth = reports.define({
      name: 'health',
      request: HealthRequest,
      make: (request) => this.#report(request),
    })
    this.#gatherLeaders = reports.define({
      name: 'leaders',
      request: LeadersRequest,
      make: ({ names }) => this.#leading(names),
    })
  }

  /** Whether this node is a member, and not dormant. Otherwise it exchanges no reports, and answers from what it knows by itself. */
  get #isServing(): boolean {
    const { admitted, level } = this.#components.coordinator
    return admitted && level >= OLDEST_LEVEL
  }

  /** Peer ids of all members. */
  get members(): readonly string[] {
    return this.#components.coordinator.roster?.members.map(({ peerId }) => peerId) ?? []
  }

  /** The other members that this node is connected to, and that have not failed its health checks. */
  reached(): readonly string[] {
    const { coordinator, network } = this.#components
    const connected = new Set(network.connectedPeers())
    return this.members.filter(
      (peerId) => connected.has(peerId) && network.health(peerId).state !== 'unhealthy' && coordinator.trusts(peerId),
    )
  }

  /** The reports of a round that is in progress or has just ended, else of a new one. */
  recent(): Promise<HealthReports> {
    const { nowMs } = this.#components
    const last = this.#shared
    if (last !== undefined && (last.endedMs === undefined || Math.abs(nowMs() - last.endedMs) < SHARE_MS))
      return last.reports
    const reports = this.gather().finally(() => {
      this.#shared = { reports, endedMs: nowMs() }
    })
    this.#shared = { reports }
    return reports
  }

  /** A new round. It also exchanges the notices of the webhook, in both directions. */
  async gather(): Promise<HealthReports> {
    const { alerts, caller } = this.#own
    const from = this.#components.network.peerId
    const request = { from, isCandidate: caller().isCandidate, notices: alerts.notices }
    // Without reports, one missed health check is too little to call a node down.
    if (!this.#isServing) return new Map([[from, { ...(await this.#report(request)), healthy: this.reached() }]])
    const { reports } = await this.#gatherHealth(request)
    for (const { notices } of reports.values()) alerts.merge(notices)
    this.stuck = stuckNodesOf(reports)
    return reports
  }

  /** By peer id: those of these databases that a node leads. */
  async leaders(names: string[]): Promise<ReadonlyMap<string, readonly string[]>> {
    if (this.#isServing) return (await this.#gatherLeaders({ names })).reports
    return new Map([[this.#components.network.peerId, this.#leading(names)]])
  }

  /** The situation of the network and of these databases. */
  situation(reports: HealthReports, databases: readonly GroupPart[]): Situation {
    const { coordinator, network, admissionWait, replicationFactor } = this.#components
    const { members } = this
    const nodes = coordinator.nodes()
    const stopping = new Set(nodes.filter(({ info }) => info.value.stopping === true).map(({ peerId }) => peerId))
    const up = membersUp(reports)
    const stuck = stuckNodesOf(reports)
    return {
      self: network.peerId,
      waiting: this.#isServing ? undefined : admissionWait(),
      hasMajority: members.filter((peerId) => up.has(peerId)).length > members.length / 2,
      members: members.map((peerId) => ({
        peerId,
        isUp: up.has(peerId),
        wasStopped: stopping.has(peerId),
        vitals: reports.get(peerId),
      })),
      ...statesOf(databases, up, stuck),
      inOneZone: groupsInOneZone(databases, nodes, members),
      room: roomOf(nodes, members, replicationFactor),
      names: nodeNames(nodes, members),
    }
  }

  async #report({ from, isCandidate, notices }: Static<typeof HealthRequest>): Promise<HealthReport> {
    const { network, measure, nowMs } = this.#components
    const { alerts, caller } = this.#own
    alerts.merge(notices)
    if (isCandidate) this.#candidates.add(from)
    else this.#candidates.delete(from)
    const measured = await measure()
    const { members } = this
    for (const peerId of this.#candidates) if (!members.includes(peerId)) this.#candidates.delete(peerId)
    const reached = this.reached()
    const healthy = reached.filter((peerId) => network.health(peerId).state === 'healthy')
    return {
      ...measured,
      ...caller(),
      healthy,
      unreached: members.filter((peerId) => peerId !== network.peerId && !reached.includes(peerId)),
      requests: this.requests.counts(nowMs()),
      candidates: healthy.filter((peerId) => this.#candidates.has(peerId)),
      notices: alerts.notices,
    }
  }

  /** The coordinator polls Raft anyway, so this sends no request to rqlited. */
  #leading(names: readonly string[]): readonly string[] {
    return names.filter((name) => this.#components.coordinator.ownReplica(name).leads)
  }
}
