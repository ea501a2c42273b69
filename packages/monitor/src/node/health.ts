import { diskSpace } from '@dbcluster/base'
import { Health } from '../health/health.js'
import { postTo } from '../health/webhook.js'
import type { Watched } from './part.js'

/** The overview, the map of replicas, and the webhook. */
export const watchHealth = (watched: Watched): Health => {
  const { config, coordinator, network, reports, backups, admissionWait, logger } = watched
  const { webhookUrl } = config.alerts
  return new Health({
    coordinator,
    network,
    reports,
    logger,
    nowMs: Date.now,
    admissionWait,
    measure: async () => ({
      disk: await diskSpace(config.node.dataDir).then(
        ({ freeBytes, totalBytes }) => ({ free: freeBytes, size: totalBytes }),
        () => null,
      ),
      backupLateMs: backups?.status().lateMs ?? 0,
    }),
    post: webhookUrl === undefined ? undefined : postTo(webhookUrl),
  })
}
