import { diskSpace } from '@dbcluster/base'
import type { Census } from '../census.js'
import { recentSetBacks } from '../health/disk-conditions.js'
import { Health } from '../health/health.js'
import type { ScrubVitals, Vitals } from '../health/situation.js'
import { isWriteStuck } from '../health/stuck-writes.js'
import { postTo } from '../health/webhook.js'
import type { BackupsStatus } from '../metrics/register-gauges.js'
import type { Watched } from './part.js'

/** The overview, the map of replicas, and the webhook. */
export const watchHealth = (watched: Watched, scrub: () => ScrubVitals): Health => {
  const { config, coordinator, network, reports, backups, admissionWait, logger, clock } = watched
  const { nowMs } = clock
  const { webhookUrl } = config.alerts
  const health: Health = new Health({
    coordinator,
    network,
    reports,
    logger,
    nowMs,
    admissionWait,
    replicationFactor: config.database.replicationFactor,
    measure: async () => ({
      stuckWrites: stuckWritesOf(watched, health.census),
      scrub: scrub(),
      wakes: { waiting: coordinator.places?.waiting ?? 0, waitMs: coordinator.places?.turns?.waitMs ?? 0 },
      disk: await diskSpace(config.node.dataDir).then(
        ({ freeBytes, totalBytes }) => ({ free: freeBytes, size: totalBytes }),
        () => null,
      ),
      ...backupVitalsOf(backups?.status(), nowMs()),
      doubtedMembers: coordinator.doubtedMembers,
      ...(watched.restoreTests && { restoreTests: watched.restoreTests.status() }),
      clockSkewMs: clock.skewMs,
      unresolvedName: watched.ownName.unresolved,
    }),
    post: webhookUrl === undefined ? undefined : postTo(webhookUrl),
  })
  return health
}

/** The databases whose replica on this node is stuck in a write. */
export const stuckWritesOf = ({ network, replicas }: Watched, census: Census): readonly string[] =>
  census.awakeOn(network.peerId).filter((name) => isWriteStuck(replicas.get(name)))

/** A gap is reported by its age, because the clocks of nodes differ. */
const backupVitalsOf = (
  status: BackupsStatus | undefined,
  nowMs: number,
): Pick<Vitals, 'backupLateMs' | 'backupStore' | 'history' | 'setBacks'> => {
  const { lateMs: backupLateMs = 0, history, store } = status ?? {}
  const ofBackups = {
    backupLateMs,
    setBacks: recentSetBacks(status?.setBacks, nowMs),
    ...(store && { backupStore: store }),
  }
  if (history === undefined) return ofBackups
  const { lagMs, lastGapAtMs } = history
  return { ...ofBackups, history: { lagMs, ...(lastGapAtMs !== undefined && { gapAgeMs: nowMs - lastGapAtMs }) } }
}
