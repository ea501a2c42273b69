import type { NetworkClock } from '@dbcluster/base/portable'

/** The time of the network, as the backups use it. */
export type BackupClock = Pick<NetworkClock, 'nowMs' | 'reachedMs' | 'doubtMs' | 'timesOf' | 'settled'>

/** For the record of a backup that is dated now: how early it may truly be, if the time of the network is a guess. */
export const doubtOf = (clock: BackupClock): { readonly not_before_ms?: number } =>
  clock.doubtMs() > 0 ? { not_before_ms: clock.nowMs() - clock.doubtMs() } : {}
