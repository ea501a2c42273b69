import { type AdminComponents, readChange, requireSettings } from '@dbcluster/admin'
import { authorize } from '@dbcluster/auth'
import { DbClusterError, OPERATIONS, type SettingValues, type SignUp } from '@dbcluster/protocol'
import type { RequestContext } from '@dbcluster/replica'

/**
 * Converts the labels and settings for a new database to their stored form. To give any, the caller needs the scope of `changeSettings`.
 * @throws DbClusterError `FORBIDDEN`, `INVALID_VALUE`, `UPGRADE_REQUIRED`
 */
export const readFirstSettings = (
  { principal }: RequestContext,
  { labels = {}, settings = {} }: Pick<SignUp, 'labels' | 'settings'>,
  node: Pick<AdminComponents, 'coordinator' | 'nowMs'>,
): SettingValues => {
  // Check that all nodes know these settings, because a sign-up may be forwarded to an older node, which refuses unknown setting names.
  requireSettings(node.coordinator, Object.keys(settings))
  const change = Object.entries(readChange({ ...settings, labels }, {}, node.nowMs()))
  const values = Object.fromEntries(change.flatMap(([key, value]) => (value === null ? [] : [[key, value]])))
  if (Object.keys(values).length > 0) authorize(principal, OPERATIONS.changeSettings.scope)
  if (values.hibernation_timeout !== 0) return values
  throw new DbClusterError('INVALID_VALUE', 'hibernation_timeout cannot be 0 at the creation of a database', {
    hint: 'set it afterwards: the nodes must first confirm that they have places to keep the database awake',
  })
}
