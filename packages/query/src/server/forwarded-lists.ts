import { DbClusterError, idOfKey, internalName, recordOfKey } from '@dbcluster/protocol'
import type { RequestContext } from '@dbcluster/replica'
import type { NodeComponents } from './components.js'

const KEY_SUBJECT = 'key:'

/**
 * Refuses a forwarded request whose credential lists a name that has passed to another owner. The node that accepted the credential may
 * have been away, and know only the earlier database.
 * @throws DbClusterError `UNAUTHENTICATED`
 */
export const checkForwardedList = (
  { coordinator }: Pick<NodeComponents, 'coordinator'>,
  { principal, request: { operation }, hops }: RequestContext,
): void => {
  const { app, subject, databases, life, since = {} } = principal
  if (hops === 0 || databases === undefined || life !== undefined || !('database' in operation)) return
  const { database } = operation
  if (subject.startsWith(KEY_SUBJECT)) {
    const id = subject.slice(KEY_SUBJECT.length)
    const key = recordOfKey((recordId) => coordinator.key(recordId), id)
    if (key?.without?.includes(database) !== true || idOfKey(key) !== id) return
  } else {
    const ended = coordinator.record(internalName(app, database))?.lifeEnd?.generation ?? 0
    if (!Object.hasOwn(since, database) || ended < Number(since[database])) return
  }
  throw new DbClusterError('UNAUTHENTICATED', `the credential has ended for ${database}, because it was deleted`, {
    hint: 'use a credential that was made for the present database of this name',
    details: { reason: 'database_deleted' },
  })
}
