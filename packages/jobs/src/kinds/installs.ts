import { checkExpiry } from '@dbcluster/admin'
import { authorize } from '@dbcluster/auth'
import { settingValuesOf } from '@dbcluster/metadata'
import { DbClusterError, internalName, OPERATIONS, type TransferStatus } from '@dbcluster/protocol'
import { damageError, type RequestContext } from '@dbcluster/replica'
import { unlessOriginalChanged } from '../install/branch-point.js'
import { isKnownEmpty } from '../install/empty-target.js'
import { readFirstSettings } from '../install/first-settings.js'
import { Install, type InstallComponents } from '../install/install.js'
import { withinLife } from '../install/other-life.js'
import { fromPast, type PastComponents } from '../install/sources/past.js'
import { fromPresent, type PresentComponents } from '../install/sources/present.js'
import type { Source } from '../install/sources/source.js'
import { fromUpload, type UploadComponents } from '../install/sources/upload.js'
import type { JobOrder } from '../work.js'

/** Creates a database from a file that the caller uploads after this request. */
export const importFile = async (
  node: InstallComponents & UploadComponents,
  context: RequestContext,
  { start, ...operation }: JobOrder<'import'>,
): Promise<TransferStatus> => {
  const { database: target, replace = false, wake } = operation
  const install = new Install(node, context, { kind: 'import', target, replace, wake })
  const source = await fromUpload(node, operation)
  await install.check()
  return install.start(source, start)
}

/** Makes a database from a backup and its history, or from a replica in quarantine. */
export const restore = (
  node: InstallComponents & PastComponents,
  context: RequestContext,
  { start, ...operation }: JobOrder<'restore'>,
): Promise<TransferStatus> => {
  const { database, as: target, replace = false, network, wake } = operation
  const request = {
    kind: 'restore',
    source: database,
    target,
    replace,
    wake,
    isFromNetwork: network !== undefined,
  } as const
  const install = new Install(node, context, request)
  return fromPast(node, context, operation, async (source, fromNetwork) => {
    await install.check()
    if (replace && target === database) await checkNamesState(node, context, operation)
    return install.start(source, start, target === database ? fromNetwork : undefined)
  })
}

/** The latest state of a working database is the database itself, so its caller must say which state is meant. */
const checkNamesState = async (
  node: InstallComponents,
  context: RequestContext,
  { database, atMs, before, network }: Omit<JobOrder<'restore'>, 'start'>,
): Promise<void> => {
  const record = node.coordinator.database(internalName(context.principal.app, database))
  if (record === undefined || (atMs ?? before ?? network) !== undefined || damageError(record) !== undefined) return
  if (await isKnownEmpty(node, context, { database, record })) return
  throw new DbClusterError('INVALID_REQUEST', `${database} exists, so a restore over it needs a time or a position`, {
    hint: `give at (--at) or before (--before). \`dbcluster backup list ${database}\` has the times of its backups`,
  })
}

/** Creates a database as a copy of the current or a past state of another database. */
export const branch = async (
  node: InstallComponents & PastComponents & PresentComponents,
  context: RequestContext,
  { start, ...operation }: JobOrder<'branch'>,
): Promise<TransferStatus> => {
  const { database, as: target, expiresAtMs, wake } = operation
  const isPast = operation.atMs !== undefined || operation.before !== undefined
  // Require the same scope as for a restore, because a past state may contain rows that have been deleted since.
  if (isPast) authorize(context.principal, OPERATIONS.restore.scope, database)
  if (context.hops === 0) {
    checkOtherName(operation, `a branch of ${database} cannot have the name of its source`)
    if (expiresAtMs !== undefined)
      checkExpiry(expiresAtMs, node.nowMs(), new Date(expiresAtMs).toJSON() ?? String(expiresAtMs))
  }
  const settings = readFirstSettings(context, operation, node)
  const request = { kind: 'branch', source: database, target, replace: false, expiresAtMs, settings, wake } as const
  const install = new Install(node, context, request)
  await install.check()
  if (!isPast)
    return fromPresent(node, context, { database }, (source) =>
      install.start(withinLife(node, context, operation, source), start),
    )
  const present = node.coordinator.database(internalName(context.principal.app, database))
  // A branch of a past state inherits the source's current settings, such as its size limit.
  const withPresentSettings =
    (source: Source): Source =>
    async (to, job) => ({ ...(await source(to, job)), ...(present && { settings: settingValuesOf(present) }) })
  return fromPast(node, context, operation, (source) => install.start(withPresentSettings(source), start))
}

/** Replaces a database with a copy of the current state of another database. */
export const promote = async (
  node: InstallComponents & PresentComponents,
  context: RequestContext,
  { start, database, as, force = false }: JobOrder<'promote'>,
): Promise<TransferStatus> => {
  checkOtherName({ database, as }, `${database} cannot take its own place`)
  const install = new Install(node, context, { kind: 'promote', source: database, target: as, replace: true, force })
  await install.check()
  return fromPresent(node, context, { database }, (source) => {
    const checked = unlessOriginalChanged(node, context, { source, branch: database, original: as, force })
    return install.start(withinLife(node, context, { database, as }, checked), start)
  })
}

const checkOtherName = ({ database, as }: Record<'database' | 'as', string>, message: string): void => {
  if (as !== database) return
  throw new DbClusterError('INVALID_VALUE', message, {
    hint: 'choose another name. A restore with replace takes a database back to an earlier state',
  })
}
