import { statfs } from 'node:fs/promises'
import { admissionWait } from '@dbcluster/coordinator'
import { Health, postTo } from '@dbcluster/monitor/health'
import type { Watched } from './part.js'

/** The overview, the map of replicas, and the webhook. */
export const watchHealth = (watched: Watched): Health => {
  const { config, coordinator, network, reports, backups, logger } = watched
  const { webhookUrl } = config.alerts
  return new Health({
    coordinator,
    network,
    reports,
    logger,
    nowMs: Date.now,
    admissionWait: () => admissionWait(coordinator.roster, network.connectedPeers()),
    measure: async () => ({
      disk: await statfs(config.node.dataDir).then(
        ({ bavail, blocks, bsize }) => ({ free: bavail * bsize, size: blocks * bsize }),
        () => null,
      ),
      backupLateMs: backups?.status().lateMs ?? 0,
    }),
    post: webhookUrl === undefined ? undefined : postTo(webhookUrl),
  })
}
