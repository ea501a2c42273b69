import { checkAppName, DbClusterError, internalName, type Principal } from '@dbcluster/protocol'

/** The databases that one request may see. */
export interface View {
  /** Absent: all apps. */
  readonly app: string | undefined
  /** What the full names of these databases begin with. */
  readonly prefix: string
  /** Whether the credential is for some of its app's databases only. */
  readonly isPartial: boolean
  /** Present if it is partial: the full names of those databases, sorted. */
  readonly names?: readonly string[] | undefined
  /** @param name the full name */
  sees(name: string): boolean
  /** Whether it may see only the present database of this full name, and no earlier one. */
  seesOnlyPresent(name: string): boolean
}

/**
 * What a principal sees. Only an operator can choose the app.
 * @throws DbClusterError `FORBIDDEN` for another app than the credential's, `INVALID_NAME`
 */
export const viewOf = (principal: Principal, wanted: string | undefined): View => {
  const isOperator = principal.operator === true
  if (!isOperator && wanted !== undefined && wanted !== principal.app) {
    throw new DbClusterError('FORBIDDEN', `the credential is not for the app ${JSON.stringify(wanted)}`, {
      hint: 'leave out app, or use the command `dbcluster` on a machine that holds the cluster key',
    })
  }
  const app = isOperator ? wanted : principal.app
  const prefix = app === undefined ? '' : `${checkAppName(app)}_`
  const only = principal.databases && new Set(principal.databases.map((name) => internalName(principal.app, name)))
  const sees = (name: string): boolean => only?.has(name) ?? name.startsWith(prefix)
  const seesOnlyPresent = (name: string): boolean =>
    principal.life !== undefined || Object.hasOwn(principal.since ?? {}, name.slice(prefix.length))
  return { app, prefix, isPartial: only !== undefined, names: only && [...only].sort(), sees, seesOnlyPresent }
}
