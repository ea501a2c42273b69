import { REPORT_PROTOCOL, Reports } from '@dbcluster/monitor'
import type { MonitorOperation } from '@dbcluster/protocol'
import { watchCapacity } from './capacity.js'
import { watchHealth } from './health.js'
import type { MonitorPart, Watched } from './part.js'
import { type UsagePart, type UsageSources, watchUsage } from './usage.js'

/** The monitor of a node. */
export interface Monitor extends MonitorPart<MonitorOperation['op']>, Pick<UsagePart, 'counter' | 'ledger'> {}

/** Usage, health and capacity of the network, as this node answers for them. */
export const createMonitor = (given: Omit<Watched, 'reports'>, sources: UsageSources): Monitor => {
  const { coordinator, network } = given
  const reports = new Reports({ coordinator, network })
  const watched = { ...given, reports }
  const health = watchHealth(watched)
  const usage = watchUsage(watched, sources, (code, count) => {
    health.countRequest(code, count)
    given.metrics.clientRequests(code, count)
  })
  const capacity = watchCapacity(watched)
  const parts = [usage, health, capacity]
  network.handle(REPORT_PROTOCOL, (incoming) => reports.handle(incoming), {
    allow: (peerId) => coordinator.trusts(peerId),
  })
  return {
    counter: usage.counter,
    ledger: usage.ledger,
    answers: { ...usage.answers, ...health.answers, ...capacity.answers },
    start: () => {
      for (const part of parts) part.start()
    },
    stop: async () => {
      for (const part of parts) await part.stop()
    },
  }
}
