import type { AdminComponents, ReservedNames } from '@dbcluster/admin'
import type { Sleepers } from './sleepers.js'

/** What reads of many databases need of their node. */
export interface AcrossComponents
  extends Pick<AdminComponents, 'authenticator' | 'coordinator' | 'network' | 'planner' | 'limits'> {
  readonly sleepers: Sleepers
  readonly reserved: Pick<ReservedNames, 'has'>
}
