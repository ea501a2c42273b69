import { join } from 'node:path'
import type { DatabaseRecord, OverviewResult, Principal } from '@dbcluster/protocol'
import { OLDEST_LEVEL } from '@dbcluster/protocol'
import type { Census } from '../census.js'
import { nodeNames, type ScrubVitals } from '../health/situation.js'
import type { ScrubGauges } from '../metrics/scrub-metrics.js'
import { answerScrub, type ScrubOperation } from '../scrub/answer-scrub.js'
import type { ScrubCoordinator } from '../scrub/components.js'
import { RepairList } from '../scrub/repair-list.js'
import { Scrubber } from '../scrub/scrubber.js'
import { StateFile } from '../scrub/state-file.js'
import type { MonitorPart, Watched } from './part.js'

/** The scrub of a node. */
export interface ScrubPart extends MonitorPart<ScrubOperation> {
  vitals(): ScrubVitals
  readonly gauges: ScrubGauges
  /** What the overview shows of the scrub: all of it to an operator, once the node serves. */
  inOverview(principal: Principal): Promise<Pick<OverviewResult, 'scrub'>>
}

/** What the scrub needs of a node. */
export type ScrubWatched = Pick<Watched, 'reports' | 'logTap' | 'logger' | 'clock'> & {
  readonly coordinator: ScrubCoordinator & Pick<Watched['coordinator'], 'roster' | 'nodes' | 'onChanged'>
  readonly network: Pick<Watched['network'], 'peerId'>
  readonly config: {
    readonly node: Pick<Watched['config']['node'], 'dataDir'>
    readonly database: Pick<Watched['config']['database'], 'scrubIntervalMs'>
  }
}

/** The scrub, the list of repairs, and the operations on them. */
export const watchScrub = (watched: ScrubWatched, census: Census): ScrubPart => {
  const { config, coordinator, reports, logger } = watched
  const components = { coordinator, logger, peerId: watched.network.peerId, nowMs: watched.clock.nowMs }
  const file = <T>(name: string): StateFile<T> => new StateFile(join(config.node.dataDir, name), logger)
  const scrubber = new Scrubber(config.database.scrubIntervalMs ?? 0, components, file('scrub.json'))
  const repairs = new RepairList(components, file('repairs.json'))
  repairs.follow(watched.logTap)
  const members = (): readonly string[] => coordinator.roster?.members.map(({ peerId }) => peerId) ?? []
  const labels = () => nodeNames(coordinator.nodes(), members()).label
  const answers = answerScrub({ ...components, scrubber, repairs, census, reports, members, labels })
  const vitals = (): ScrubVitals => ({
    ageMs: Math.round(scrubber.age?.ms ?? 0),
    intervalMs: scrubber.intervalMs,
    unverified: scrubber.routine?.pending.size ?? 0,
    ...(repairs.lastAgeMs !== undefined && { damageAgeMs: Math.round(repairs.lastAgeMs) }),
  })
  const onRecord = (record: DatabaseRecord): void => {
    repairs.observe(record)
    if (record.deleted && record.erasure !== undefined) scrubber.forget(record.name)
  }
  let unsubscribe = (): void => undefined
  return {
    answers,
    vitals,
    gauges: () => ({ ...vitals(), visits: scrubber.visits, found: repairs.found, damaged: census.damaged() }),
    inOverview: async (principal) =>
      principal.operator === true && coordinator.admitted && coordinator.level >= OLDEST_LEVEL
        ? { scrub: await answers.scrubStatus({ op: 'scrubStatus' }, { principal }) }
        : {},
    start: () => {
      repairs.start()
      scrubber.start()
      // An erasure may have come while the node was down.
      for (const { order } of scrubber.requests) {
        const record = order.database && coordinator.record(order.database)
        if (record) onRecord(record)
      }
      unsubscribe = coordinator.onChanged((change) => {
        if (change.type === 'recordChanged' && change.record.kind === 'database') onRecord(change.record)
      })
    },
    stop: async () => {
      unsubscribe()
      await Promise.all([scrubber.stop(), repairs.stop()])
    },
  }
}
