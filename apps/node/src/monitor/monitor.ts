import { REPORT_PROTOCOL, Reports } from '@dbcluster/monitor'
import type { MonitorOperation } from '@dbcluster/protocol'
import { watchCapacity } from './capacity.js'
import { watchHealth } from './health.js'
import type { MonitorPart, Watched } from './part.js'
import { watchUsage } from './usage.js'

/** Usage, health and capacity of the network, as this node answers for them. */
export const createMonitor = (given: Omit<Watched, 'reports'>): MonitorPart<MonitorOperation['op']> => {
  const { coordinator, network } = given
  const reports = new Reports({ coordinator, network })
  const watched = { ...given, reports }
  const parts = [watchUsage(watched), watchHealth(watched), watchCapacity(watched)] as const
  const [usage, health, capacity] = parts
  network.handle(REPORT_PROTOCOL, (incoming) => reports.handle(incoming), {
    allow: (peerId) => coordinator.trusts(peerId),
  })
  return {
    answers: { ...usage.answers, ...health.answers, ...capacity.answers },
    start: () => {
      for (const part of parts) part.start()
    },
    stop: async () => {
      for (const part of parts) await part.stop()
    },
  }
}
