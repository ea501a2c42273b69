import { DbClusterError, isSharedLog, SHARED_LOG_LEVEL, SHARED_LOG_SIZES, toDbClusterError } from '@dbcluster/protocol'
import type { CallerRequest } from '../caller-requests.js'
import type { CoreContext } from '../context.js'
import type { Creations } from '../database/creation/creations.js'
import type { Levels } from '../network/roster/levels.js'

interface Components {
  readonly context: CoreContext
  readonly levels: Pick<Levels, 'require'>
  readonly creations: Pick<Creations, 'ensureLog'>
}

/** Checks a request for a shared log, and passes it on to the creations. */
export const onLogRequested = (
  { context, levels, creations }: Components,
  askId: string,
  { voters }: CallerRequest<'createLog'>,
): void => {
  try {
    levels.require(SHARED_LOG_LEVEL, 'a shared log')
    checkVoters(context, voters)
  } catch (error) {
    return context.answer(askId, { ok: false, error: toDbClusterError(error) })
  }
  creations.ensureLog(askId, voters)
}

/** Requests that would change where a shared log is, or what it is. */
const NOT_FOR_LOGS: readonly CallerRequest['kind'][] = ['seed', 'move', 'setReplication', 'changeSettings', 'putStamp']

/** The error for a request that only the database of an app takes. */
export const refusalForLog = (request: CallerRequest): DbClusterError | undefined =>
  NOT_FOR_LOGS.includes(request.kind) && 'name' in request && isSharedLog(request.name)
    ? new DbClusterError('INVALID_REQUEST', `${request.name} is a shared log, which only the nodes manage`)
    : undefined

const checkVoters = (context: CoreContext, voters: readonly string[]): void => {
  const members = new Set(voters.filter((peerId) => context.isMember(peerId)))
  if (members.size === voters.length && members.has(context.self.peerId) && SHARED_LOG_SIZES.includes(members.size))
    return
  const message = `a shared log needs ${SHARED_LOG_SIZES.join(' or ')} different members as voters, this node among them`
  throw new DbClusterError('INVALID_VALUE', message, { details: { voters } })
}
