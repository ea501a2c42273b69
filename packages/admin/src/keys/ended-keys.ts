import { authorize } from '@dbcluster/auth'
import { hasLifeEnded, internalName, type Principal } from '@dbcluster/protocol'
import type { RequestContext } from '@dbcluster/replica'
import type { AdminComponents } from '../components.js'
import { type KeyListComponents, keysNaming } from './keys.js'

/** A name that is about to hold the data of another owner. */
interface Reused {
  readonly database: string
  /** The generation of that name from which the data comes back. Keys from before its end are its owner's. @default none */
  readonly resumes?: number | undefined
}

/** Takes a name out of the API keys that were made for its deleted databases. The caller's key keeps it. */
export const endEarlierKeys = async (
  node: KeyListComponents,
  { app, subject }: Principal,
  { database, resumes = 0 }: Reused,
): Promise<void> => {
  const { coordinator } = node
  const record = coordinator.record(internalName(app, database))
  const ended = record?.established && hasLifeEnded(record) ? record.decree.generation : record?.lifeEnd?.generation
  if (ended === undefined) return
  const earlier = keysNaming(node, app, database).filter(({ id, recordId, outlasts }) => {
    const since = coordinator.key(recordId)?.grant?.since ?? {}
    const life = Object.hasOwn(since, database) ? Number(since[database]) : 1
    return outlasts && life > resumes && life <= ended && subject !== `key:${id}`
  })
  await Promise.all(earlier.map(({ recordId: id }) => coordinator.ask({ kind: 'putKey', id, without: database })))
}

/**
 * Checks a credential with a list of names again after its request has waited. Another owner may have taken the name meanwhile.
 * @throws DbClusterError `UNAUTHENTICATED`, `FORBIDDEN`
 */
export const checkStillListed = async (
  { authenticator }: Pick<AdminComponents, 'authenticator'>,
  { principal, request }: RequestContext,
  ...databases: readonly string[]
): Promise<void> => {
  // Forwarded requests and the node's own have no credential.
  if (request.credential === undefined || principal.databases === undefined) return
  const present = await authenticator.authenticate(request.credential)
  for (const database of databases) authorize(present, 'read', database)
}
