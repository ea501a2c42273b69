import type { MonitorOperation } from '@dbcluster/protocol'
import { OLDEST_LEVEL } from '@dbcluster/protocol'
import { REPORT_PROTOCOL, Reports } from '../reports.js'
import { watchCapacity } from './capacity.js'
import { watchHealth } from './health.js'
import { nodeGauges } from './node-gauges.js'
import type { MonitorComponents, MonitorPart } from './part.js'
import { type ScrubPart, watchScrub } from './scrub.js'
import { type UsagePart, type UsageSources, watchUsage } from './usage.js'

/** The monitor of a node. */
export interface Monitor extends MonitorPart<MonitorOperation['op']>, Pick<UsagePart, 'counter' | 'ledger'> {}

/** Usage, health and capacity of the network, as this node answers for them, and the scrub of its replicas. Start it once: that adds the gauges to the metrics. */
export const createMonitor = (given: MonitorComponents, sources: UsageSources): Monitor => {
  const { coordinator, network } = given
  const reports = new Reports({ coordinator, network })
  const watched = { ...given, reports }
  const health = watchHealth(watched, () => scrub.vitals())
  const scrub: ScrubPart = watchScrub(watched, health.census)
  const stuckReplicas = (name: string): number => health.stuckReplicas(name)
  const candidates = health.candidates.bind(health)
  const usage = watchUsage(watched, { ...sources, stuckReplicas, candidates }, (code, count) => {
    health.countRequest(code, count)
    given.metrics.clientRequests(code, count)
  })
  const capacity = watchCapacity(watched, health.census)
  const parts = [usage, health, capacity, scrub]
  network.handle(REPORT_PROTOCOL, (incoming) => reports.handle(incoming), {
    // Older nodes would count on a dormant node to call the webhook.
    allow: (peerId) => coordinator.level >= OLDEST_LEVEL && coordinator.trusts(peerId),
  })
  return {
    counter: usage.counter,
    ledger: usage.ledger,
    answers: {
      ...{ ...usage.answers, ...health.answers, ...capacity.answers, ...scrub.answers },
      overview: async (operation, request) => {
        const asked = [health.answers.overview(operation, request), scrub.inOverview(request.principal)] as const
        const [overview, ofScrub] = await Promise.all(asked)
        return { ...overview, ...ofScrub }
      },
    },
    start: () => {
      for (const part of parts) part.start()
      given.metrics.watch(nodeGauges(watched, health.census, scrub.gauges))
    },
    stop: async () => {
      for (const part of parts) await part.stop()
    },
  }
}
