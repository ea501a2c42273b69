import { DbClusterError } from './errors.js'
import { LIMITS } from './limits.js'
import { isSharedLog, SHARED_LOG_APP } from './shared-log-names.js'

const APP = /^[a-z][a-z0-9-]*$/
const DATABASE = /^[a-z0-9][a-z0-9_-]*$/

/** Instead of a database's name: the only database that the credential is for. */
export const ONLY_DATABASE = ''

/** Names of nodes: host names fit. Nothing in them can confuse a terminal, a log line or a command line. */
export const NODE_NAME_PATTERN = '^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$'

const refuse = (kind: string, name: unknown, allowed: string, limit: number): never => {
  const shown = typeof name === 'string' ? JSON.stringify(name.slice(0, 80)) : `a ${typeof name}`
  throw new DbClusterError('INVALID_NAME', `${shown} is not a valid ${kind} name`, {
    hint: `use ${allowed}, at most ${limit} characters`,
    details: { kind },
  })
}

/** Checks an app name: lower-case letters, digits and `-`, so that the first `_` of an internal name splits the pair.
 * @throws DbClusterError `INVALID_NAME` */
export const checkAppName = (name: unknown): string =>
  typeof name === 'string' && name.length <= LIMITS.appNameChars && APP.test(name)
    ? name
    : refuse('app', name, 'lower-case letters, digits and "-", starting with a letter', LIMITS.appNameChars)

/** Checks a database name as the app knows it: lower-case letters, digits, `-` and `_`.
 * @throws DbClusterError `INVALID_NAME` */
export const checkDatabaseName = (name: unknown): string =>
  typeof name === 'string' && name.length <= LIMITS.databaseNameChars && DATABASE.test(name)
    ? name
    : refuse(
        'database',
        name,
        'lower-case letters, digits, "-" and "_", starting with a letter or digit',
        LIMITS.databaseNameChars,
      )

/** The name under which nodes know an app's database, and its directory: `myapp_users`. */
export const internalName = (app: string, database: string): string =>
  `${checkAppName(app)}_${checkDatabaseName(database)}`

/**
 * The pair an internal name was made of. A shared log has an app that {@link checkAppName} refuses.
 * @throws DbClusterError `INVALID_NAME` when it is no internal name
 */
export const splitInternalName = (name: string): { readonly app: string; readonly database: string } => {
  const at = name.indexOf('_')
  if (isSharedLog(name)) return { app: SHARED_LOG_APP, database: name.slice(at + 1) }
  if (at < 0)
    throw new DbClusterError('INVALID_NAME', `${JSON.stringify(name)} has no app before the first "_"`, {
      hint: 'write APP_DATABASE, such as demo_users',
    })
  return { app: checkAppName(name.slice(0, at)), database: checkDatabaseName(name.slice(at + 1)) }
}

/** No name of an application's has a dot. */
const SUCCESSOR = '.next'

/** The name under which a database is made that is to replace the one of this internal name. */
export const successorName = (name: string): string => `${name}${SUCCESSOR}`

/** The internal name that a database has in the end: `myapp_users` for `myapp_users` and for its successor. */
export const finalName = (name: string): string => (name.endsWith(SUCCESSOR) ? name.slice(0, -SUCCESSOR.length) : name)

/** Whether a text is an internal name; for names from disk or from the wire. */
export const isInternalName = (name: string): boolean => {
  if (isSharedLog(name)) return true
  const at = name.indexOf('_')
  const [app, database] = [name.slice(0, at), name.slice(at + 1)]
  return (
    at > 0 &&
    app.length <= LIMITS.appNameChars &&
    APP.test(app) &&
    database.length <= LIMITS.databaseNameChars &&
    DATABASE.test(database)
  )
}
