import { type AdminComponents, readChange } from '@dbcluster/admin'
import { authorize } from '@dbcluster/auth'
import { DbClusterError, OPERATIONS, type SettingValues, type SignUp } from '@dbcluster/protocol'
import type { RequestContext } from '@dbcluster/replica'

/**
 * Converts a new database's labels and settings to their stored form. A caller who sets any of them needs permission for `changeSettings`.
 * @throws DbClusterError `FORBIDDEN`, `INVALID_VALUE`
 */
export const readFirstSettings = (
  { principal }: RequestContext,
  { labels = {}, settings = {} }: Pick<SignUp, 'labels' | 'settings'>,
  node: Pick<AdminComponents, 'nowMs'>,
): SettingValues => {
  const change = Object.entries(readChange({ ...settings, labels }, {}, node.nowMs()))
  const values = Object.fromEntries(change.flatMap(([key, value]) => (value === null ? [] : [[key, value]])))
  if (Object.keys(values).length > 0) authorize(principal, OPERATIONS.changeSettings.scope)
  if (values.hibernation_timeout !== 0) return values
  throw new DbClusterError('INVALID_VALUE', 'hibernation_timeout cannot be 0 at the creation of a database', {
    hint: 'set it afterwards: the nodes must first confirm that they have places to keep the database awake',
  })
}

/** Defers the setting "never sleep" until after the creation. Otherwise the creation could fail for lack of room for an always-awake database. */
export const splitSettings = (settings: SettingValues): Record<'first' | 'later', SettingValues> => {
  const { hibernation_timeout, ...first } = settings
  return hibernation_timeout === 0 ? { first, later: { hibernation_timeout } } : { first: settings, later: {} }
}
