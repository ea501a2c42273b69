import { randomBytes } from 'node:crypto'
import { effectiveReplicas } from '@dbcluster/metadata'
import { DbClusterError, type ScrubStatus } from '@dbcluster/protocol'
import { Type } from '@sinclair/typebox'
import type { Answers } from '../answers.js'
import type { Census } from '../census.js'
import type { Gathered, Reports } from '../reports.js'
import type { ScrubComponents } from './components.js'
import type { RepairList } from './repair-list.js'
import { reportOf, requestedOf, type ScrubReport, sumReports } from './report.js'
import { REQUESTS_MAX, type Scrubber, type ScrubOrder } from './scrubber.js'

const DAMAGED_MAX = 100

const closed = { additionalProperties: false } as const
const Name = Type.String({ maxLength: 128 })
const OrderSchema = Type.Object(
  { id: Name, startedAtMs: Type.Integer(), database: Type.Optional(Name), nodes: Type.Array(Name) },
  closed,
)
/** Each node carries the command out, if there is one, and then reports. */
const ScrubRequest = Type.Object(
  { begin: Type.Optional(OrderSchema), cancel: Type.Optional(Type.Literal(true)) },
  closed,
)

/** What the answers about the scrub are made of. */
export interface ScrubSources extends ScrubComponents {
  readonly scrubber: Scrubber
  readonly repairs: RepairList
  readonly census: Census
  readonly reports: Pick<Reports, 'define'>
  /** Peer ids of all members. */
  members(): readonly string[]
  /** Returns a function that gives the name of a node. */
  labels(): (peerId: string) => string
}

/** The names of the operations on the scrub. */
export type ScrubOperation = 'scrub' | 'scrubStatus' | 'cancelScrub'

/** Answers the operations on the scrub. */
export const answerScrub = (sources: ScrubSources): Answers<ScrubOperation> => {
  const { scrubber, repairs, census, peerId } = sources
  const gather = sources.reports.define({
    name: 'scrub',
    request: ScrubRequest,
    make: async ({ begin, cancel }): Promise<ScrubReport> => {
      if (cancel === true) await scrubber.cancel()
      if (begin?.nodes.includes(peerId) === true) await scrubber.request(begin)
      const replicas = census.groupsOn(peerId).reduce((sum, { names }) => sum + names.size, 0)
      return reportOf(scrubber, repairs.repairs, replicas)
    },
  })
  const statusOf = (gathered: Gathered<ScrubReport>): ScrubStatus => ({
    ...sumReports(gathered, sources.labels()),
    damaged: census
      .damaged()
      .slice(0, DAMAGED_MAX)
      .map(({ database, state, nodes, finding }) => ({
        database,
        state,
        nodes,
        ...(finding !== undefined && { finding }),
      })),
  })
  return {
    scrubStatus: async () => statusOf(await gather({})),
    cancelScrub: async () => statusOf(await gather({ cancel: true })),
    scrub: async ({ name }) => {
      const fresh = newOrder(sources, name)
      const running = [...(await gather({})).reports.values()]
        .flatMap(({ requests }) => requests)
        .flatMap(({ state, order }) => (state === 'running' ? order : []))
      const same = running.find(({ database }) => database === name)
      if (same === undefined && new Set(running.map(({ id }) => id)).size >= REQUESTS_MAX) throw tooMany()
      const order = same ?? fresh
      const { reports } = await gather({ begin: { ...order, nodes: [...order.nodes] } })
      return requestedOf(reports).find(({ id }) => id === order.id) ?? throwUnreached(order)
    },
  }
}

const newOrder = ({ coordinator, members, nowMs }: ScrubSources, name: string | undefined): ScrubOrder => {
  const order = { id: randomBytes(16).toString('hex'), startedAtMs: Math.round(nowMs()) }
  if (name === undefined) return { ...order, nodes: members() }
  const record = coordinator.database(name)
  if (record !== undefined)
    return { ...order, database: name, nodes: effectiveReplicas(record).map(({ peerId }) => peerId) }
  throw new DbClusterError('DATABASE_NOT_FOUND', `there is no database ${JSON.stringify(name)}`, {
    hint: 'give the full name, such as myapp_users. `dbcluster db list` shows the names of all databases',
  })
}

const tooMany = (): DbClusterError =>
  new DbClusterError('OVERLOADED', `${REQUESTS_MAX} requested scrubs are running, which is the limit`, {
    hint: 'wait for one to end, or end all with `dbcluster scrub --cancel`',
  })

const throwUnreached = ({ database = 'a replica', nodes }: ScrubOrder): never => {
  throw new DbClusterError('DATABASE_UNAVAILABLE', `no node that holds ${database} has begun the scrub`, {
    hint: '`dbcluster status` shows the nodes that are down or do not serve yet',
    details: { replicas: nodes },
  })
}
