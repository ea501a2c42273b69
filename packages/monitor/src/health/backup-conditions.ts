import { counted } from '../words.js'
import { type Condition, isSilent, measured, ofEachNode } from './condition.js'

const MINUTE_MS = 60_000
const BACKUP_LATE_MAX_SECONDS = 3_600
const HISTORY_LAG_MAX_SECONDS = 60
/** A gap never closes. It is a problem for as long as the range of its rule. */
const GAP_SHOWN_MS = 60 * MINUTE_MS

/** A node finds another store than it remembers, or than most nodes have. The rule for Prometheus sees only the former. */
export const BACKUP_STORE_WRONG: Condition = {
  name: 'DbclusterBackupStoreWrong',
  severity: 'warning',
  threshold: 0,
  forMs: MINUTE_MS,
  find: (situation) => {
    const stores = measured(situation).flatMap(({ node, backupStore }) => (backupStore ? { node, ...backupStore } : []))
    const used = stores.filter(({ isWrong }) => !isWrong)
    return stores.flatMap(({ node, ids, isWrong }) => {
      const sharing = used.filter((other) => other.ids.some((id) => ids.includes(id)))
      if (!isWrong && sharing.length > used.length / 2) return []
      const label = situation.names.label(node)
      return {
        node,
        headline: `${label} has another backup store`,
        summary: isWrong
          ? `${label} does not find the backup store that it has used, and stores nothing.`
          : `${label} writes to another backup store than other nodes, so no store has all backups.`,
        nextStep:
          'Mount the same store on all nodes. If this node then refuses it, run `dbcluster backup accept-store` there.',
      }
    })
  },
  isHidden: isSilent,
  ended: (node) => `${node} has the right backup store again.`,
}

/** The store lacks a backup that is due. */
export const BACKUPS_LATE: Condition = {
  name: 'DbclusterBackupsLate',
  severity: 'warning',
  threshold: BACKUP_LATE_MAX_SECONDS,
  forMs: 5 * MINUTE_MS,
  ...ofEachNode(({ backupLateMs }, { label }) => {
    if (backupLateMs <= 1_000 * BACKUP_LATE_MAX_SECONDS) return undefined
    const late = counted(Math.floor(backupLateMs / (60 * MINUTE_MS)), 'hour')
    return {
      headline: `the backups of ${label} are late`,
      summary: `A backup that ${label} should make is more than ${late} late.`,
      nextStep:
        'Look for "A backup failed" in its log. Check that it reaches the backup store, and that the store has room.',
    }
  }),
  ended: (node) => `The backups of ${node} are up to date again.`,
}

/** The store lacks recent writes. */
export const HISTORY_LAGS: Condition = {
  name: 'DbclusterHistoryLags',
  severity: 'warning',
  threshold: HISTORY_LAG_MAX_SECONDS,
  forMs: 5 * MINUTE_MS,
  ...ofEachNode(({ history: { lagMs } = { lagMs: 0 } }, { label }) => {
    if (lagMs <= 1_000 * HISTORY_LAG_MAX_SECONDS) return undefined
    return {
      headline: `the history that ${label} stores is behind`,
      summary: `${label} has not stored the writes of more than ${counted(Math.floor(lagMs / MINUTE_MS), 'minute')} in the history.`,
      nextStep:
        'Look for "The history could not be stored" in its log. Check that it reaches the backup store, and that the store has room.',
    }
  }),
  ended: (node) => `The history that ${node} stores is up to date again.`,
}

/** A log was cut before the store had its entries. */
export const HISTORY_HAS_GAP: Condition = {
  name: 'DbclusterHistoryGap',
  severity: 'warning',
  threshold: 0,
  forMs: MINUTE_MS,
  ...ofEachNode(({ history }, { label }) => {
    if ((history?.gapAgeMs ?? GAP_SHOWN_MS) >= GAP_SHOWN_MS) return undefined
    return {
      headline: `${label} has found a gap in a history`,
      summary: `${label} has found a gap in the history of a database within the last hour. Moments in a gap cannot be restored.`,
      nextStep:
        'Look for "The history has a gap" in its log, which names the database. `dbcluster db history` shows the borders of the gap.',
    }
  }),
  ended: (node) => `${node} has found no new gap in a history for an hour.`,
}
