import { DbClusterError, idOfKey, internalName, type Principal, recordOfKey } from '@dbcluster/protocol'
import type { RequestContext } from '@dbcluster/replica'
import type { QueryComponents } from './components.js'

type Node = Pick<QueryComponents, 'coordinator'>

const KEY_SUBJECT = 'key:'

/**
 * Refuses a forwarded request whose credential lists a name that has passed to another owner. The node that accepted the credential may
 * have been away, and know only the earlier database.
 * @throws DbClusterError `UNAUTHENTICATED`
 */
export const checkForwardedList = (node: Node, { principal, request: { operation }, hops }: RequestContext): void => {
  if (hops === 0 || principal.databases === undefined || principal.life !== undefined) return
  const names = ['database' in operation && operation.database, 'as' in operation && operation.as]
  const ended = names.find((name) => typeof name === 'string' && hasEnded(node, principal, name))
  if (ended === undefined) return
  throw new DbClusterError('UNAUTHENTICATED', `the credential has ended for ${ended}, because it was deleted`, {
    hint: 'use a credential that was made for the present database of this name',
    details: { reason: 'database_deleted' },
  })
}

const hasEnded = ({ coordinator }: Node, { app, subject, since = {} }: Principal, database: string): boolean => {
  if (subject.startsWith(KEY_SUBJECT)) {
    const id = subject.slice(KEY_SUBJECT.length)
    const key = recordOfKey((recordId) => coordinator.key(recordId), id)
    return key?.without?.includes(database) === true && idOfKey(key) === id
  }
  const ended = coordinator.record(internalName(app, database))?.lifeEnd?.generation ?? 0
  return Object.hasOwn(since, database) && ended >= Number(since[database])
}
