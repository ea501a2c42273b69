import { checkMayCreate, checkQuota, notFound, type Quota } from '@dbcluster/admin'
import { authorize, scopeCovers } from '@dbcluster/auth'
import { howToChange, LABEL_PREFIX, settingValuesOf, wasConfigured } from '@dbcluster/metadata'
import {
  type DatabaseRecord,
  DbClusterError,
  type Decree,
  type Heir,
  internalName,
  LIMITS,
  OPERATIONS,
  type Principal,
  RESTORED_LABEL,
  SETTING_ROWS,
  SETTINGS,
  type SettingValue,
  type SettingValues,
} from '@dbcluster/protocol'
import { checkUnprotected, checkWritable, databaseFull } from '@dbcluster/replica'

/** A request to create a database from a file. The database names have no app prefix. */
export interface InstallRequest {
  readonly kind: 'import' | 'restore' | 'branch' | 'promote' | 'create' | 'purge'
  readonly target: string
  /** The database that the file comes from. Absent for an import, and for the kind `create` without a template database. */
  readonly source?: string
  /** Whether the install may replace a database that has tables. */
  readonly replace: boolean
  /** Whether a promotion may replace writes that its source lacks. @default false */
  readonly force?: boolean | undefined
  /** Whether the new database is woken. @default true */
  readonly wake?: boolean | undefined
  /** The time at which a new branch, or a purged database, expires. */
  readonly expiresAtMs?: number | undefined
  /** The settings that the caller requests, for the kinds `branch` and `create`. They override inherited settings. */
  readonly settings?: SettingValues
  /** Identifies a sign-up (a request of the kind `create`), so that a repeat of the same request is recognized. */
  readonly signUp?: Decree['signUp']
  /** Whether the caller used `--network ID` to restore from the backups of a specific network. */
  readonly isFromNetwork?: boolean
}

/** The known properties of the SQLite file that is being installed. */
export interface SourceFacts {
  readonly settings?: SettingValues | undefined
  readonly foreignKeys?: boolean | undefined
  /** The data is of another life of the target's name, so the credentials of the target end. */
  readonly beginsLife?: true
  /** The total size of the SQLite pages that are in use. */
  readonly usedBytes?: number
}

/** Everything that a plan depends on. */
export interface Situation {
  readonly request: InstallRequest
  readonly caller: Principal
  /** The facts about the file to install. Empty until the file has been fetched. */
  readonly source: SourceFacts
  /** The database that currently has the target name, if any. */
  readonly target: DatabaseRecord | undefined
  /** Whether the target has tables; absent if unknown. Tables may appear later, so the install checks again before it replaces the target. */
  readonly hasTables?: boolean
  /** The target's generation when the request arrived; 0 if the target did not exist. */
  readonly seenGeneration: number
  readonly quota: Quota
  /** `database.max_size` of this node; 0 for no limit. */
  readonly maxSizeBytes: number
  readonly nowMs: number
}

/** How a file becomes a database. */
export interface InstallPlan {
  /** What the install may overwrite. `'empty'` allows only a database without tables. A number allows a database with `generation <= replaces`. */
  readonly replaces: 'empty' | number
  /** Whether the new database enforces foreign keys. If undefined, the node's configuration decides. */
  readonly foreignKeys: boolean | undefined
  /** The initial settings of the new database. They apply in addition to the settings of the replaced database, if there is one. */
  readonly settings: SettingValues
}

/** Decides whether the new database inherits a setting from its source. A value already set on the target always takes precedence. */
type Rule = (situation: Situation) => boolean

const isCopy = ({ kind }: InstallRequest): boolean => kind === 'branch' || kind === 'create'
const isItself: Rule = ({ request }) => request.source === request.target
/**
 * Whether the request restores a backup's settings along with its data. A restore skips the settings in two cases:
 * - The target exists, and has had settings of its own at some time.
 * - The target exists, and `replace` overwrites it with another database's backup.
 */
const ifRestored: Rule = (situation) => {
  const { request, target } = situation
  if (request.kind !== 'restore') return false
  return target === undefined || (!wasConfigured(target) && (!request.replace || isItself(situation)))
}
const ifRestoredAsItself: Rule = (situation) => ifRestored(situation) && isItself(situation)

const BRANCH_OF = `${LABEL_PREFIX}branch_of`
/** The key of the label that a database gets if it is restored under a new name. The label's value is the original name. */
export const RESTORED_FROM = `${LABEL_PREFIX}${RESTORED_LABEL}`

const HEIRS: Readonly<Record<Heir, Rule>> = {
  branch: ({ request }) => request.kind === 'branch',
  'sign-up': ({ request }) => request.kind === 'create',
  restore: ifRestored,
  'network restore': (situation) => situation.request.isFromNetwork === true && ifRestoredAsItself(situation),
  replacement: (situation) => !isCopy(situation.request) && !ifRestored(situation),
}

/** Whether the new database inherits the setting `key` from the source. Keys that `SETTING_ROWS` does not list follow the rule for labels. */
const inherits = (situation: Situation, key: string): boolean => {
  if (key === BRANCH_OF || key === RESTORED_FROM) return ifRestoredAsItself(situation)
  const { inheritedBy } = SETTING_ROWS.find(({ name }) => name === key) ?? SETTINGS.labels
  return inheritedBy.some((heir) => HEIRS[heir](situation))
}

/**
 * Decides whether and how a file becomes a database. This is a pure function.
 * @throws DbClusterError `FORBIDDEN`, `DATABASE_NOT_FOUND`, `QUOTA_EXCEEDED`, `CONFLICT`, `DATABASE_PROTECTED`, `DATABASE_READ_ONLY`,
 * `DATABASE_FULL`
 */
export const planInstall = (situation: Situation): InstallPlan => {
  const { request, caller, source, target } = situation
  if (isCopy(request) && caller.mayCreate === false)
    throw new DbClusterError(
      'FORBIDDEN',
      `this credential may not create databases, so it cannot make ${request.target}`,
      {
        hint: 'use a credential with may_create. One of the scope read has that only if it was asked for',
      },
    )
  const replaces =
    target === undefined
      ? planCreation(situation)
      : (request.replace ? planReplacement : planFilling)(situation, target)
  const settings = firstSettings(situation)
  checkLabelCount(situation, settings)
  checkSize(situation, settings)
  return { replaces, settings, foreignKeys: source.foreignKeys ?? target?.decree.foreignKeys }
}

const planCreation = (situation: Situation): InstallPlan['replaces'] => {
  const { request, caller, quota, seenGeneration } = situation
  if (seenGeneration > 0) throw changedMeanwhile(request)
  if (request.kind === 'promote')
    throw notFound(request.target, 'a promotion replaces a database; a branch makes a new one')
  checkMayCreate({ principal: caller }, request.target)
  checkQuota(caller.app, quota)
  // A query may create the missing target during the job. 'empty' lets the job overwrite such a target if it has no tables. 0 forbids overwriting.
  return mayFill(situation) ? 'empty' : 0
}

const planReplacement = (
  { request, caller, seenGeneration }: Situation,
  target: DatabaseRecord,
): InstallPlan['replaces'] => {
  const { generation, seed } = target.decree
  authorize(caller, OPERATIONS.delete.scope, request.target)
  checkUnprotected(target)
  checkWritable(target)
  // If the target was missing, a query may create it during the job. No fence guards that one, so only one without tables is replaced.
  if (seenGeneration === 0 && seed === undefined) return 'empty'
  // Any other change of generation is a conflict: someone has created or replaced the target during the job.
  if (generation !== seenGeneration) throw changedMeanwhile(request)
  return generation
}

const planFilling = (situation: Situation, target: DatabaseRecord): 'empty' => {
  const { request, hasTables } = situation
  if (request.kind === 'create') throw nameTaken(request.target)
  checkSameTarget(situation, target)
  if (!mayFill(situation))
    throw new DbClusterError('CONFLICT', `there is a database ${JSON.stringify(request.target)} already`, {
      hint: 'choose a new name. A branch replaces a database without tables only with the scope write, or admin if it expires',
    })
  if (request.kind === 'branch') checkUnprotected(target)
  checkWritable(target)
  if (hasTables === true) throw notEmpty(request.target)
  return 'empty'
}

/**
 * Keeps a job from filling another database than the one that it began with, which may be another customer's.
 * Only a database that a mere request has created may take the place of a missing one.
 * @throws DbClusterError `CONFLICT`
 */
export const checkSameTarget = (
  { request, seenGeneration }: Pick<Situation, 'request' | 'seenGeneration'>,
  { decree }: DatabaseRecord,
): void => {
  if (decree.generation !== seenGeneration && (seenGeneration > 0 || decree.signUp)) throw changedMeanwhile(request)
}

/**
 * Whether the request may replace an empty database, such as one that an application created just by opening it.
 * A `create` request never may, because the empty database could belong to another customer.
 */
const mayFill = ({ caller, request }: Situation): boolean =>
  request.kind !== 'create' && scopeCovers(caller.scope, request.expiresAtMs === undefined ? 'write' : 'admin')

const firstSettings = (situation: Situation): SettingValues => {
  const { request, source, target, nowMs } = situation
  const kept = (target && settingValuesOf(target)) ?? {}
  const isInherited = ([key]: [string, SettingValue]): boolean => kept[key] === undefined && inherits(situation, key)
  const { expires_at, ...settings } = Object.fromEntries(Object.entries(source.settings ?? {}).filter(isInherited))
  // A new life does not get the settings from the record of the replaced database.
  const { expires_at: _, ...lasting } = source.beginsLife ? kept : ({} as SettingValues)
  Object.assign(settings, lasting, request.settings)
  if (request.kind === 'branch' && request.source !== undefined) settings[BRANCH_OF] = request.source
  if (ifRestored(situation) && !isItself(situation) && request.source !== undefined)
    settings[RESTORED_FROM] = request.source
  // Copy the expiry time explicitly. Unlike other settings, it does not carry over to the new Raft cluster.
  // If the request overwrites an existing database with `replace`, drop the old expiry instead.
  const inherited = request.replace && target !== undefined ? undefined : (kept.expires_at ?? expires_at)
  const expiry = request.expiresAtMs ?? (Number(inherited) > nowMs ? inherited : undefined)
  return expiry === undefined ? settings : { ...settings, expires_at: expiry }
}

const checkLabelCount = ({ request, target }: Situation, settings: SettingValues): void => {
  const countOf = (values: object = {}): number =>
    Object.keys(values).filter((key) => key.startsWith(LABEL_PREFIX)).length
  const count = countOf({ ...(target && settingValuesOf(target)), ...settings })
  if (count <= LIMITS.labels || countOf(request.settings) === 0) return
  throw new DbClusterError(
    'INVALID_VALUE',
    `the database would have ${count} labels, and the limit is ${LIMITS.labels}`,
    {
      hint: request.kind === 'branch' ? 'leave some out; branch_of counts too' : 'leave some out',
    },
  )
}

const checkSize = (situation: Situation, settings: SettingValues): void => {
  const { request, caller, source, target, maxSizeBytes } = situation
  // A restore may exceed the size limit if the target is new, or if `max_size` comes from the backup. The database then just cannot grow further.
  if (request.kind === 'restore' && (target === undefined || settings.max_size !== undefined)) return
  if (request.kind === 'purge') return
  const limitBytes = Number(settings.max_size ?? (target && settingValuesOf(target))?.max_size ?? maxSizeBytes)
  const { usedBytes = 0 } = source
  if (limitBytes === 0 || usedBytes <= limitBytes) return
  const cause = `the ${usedBytes} bytes of this file`
  throw databaseFull(internalName(caller.app, request.target), limitBytes, cause, howToMakeRoom(situation))
}

/** Returns a hint on how to raise the size limit. The hint depends on where the limit comes from: the request, target, source or node. */
const howToMakeRoom = ({ request, caller, source, target }: Situation): string => {
  const raise = (database: string): string => howToChange(internalName(caller.app, database), 'max_size=SIZE')
  if (request.settings?.max_size !== undefined) return 'Ask for a larger max_size'
  if (target !== undefined) return raise(request.target)
  if (isCopy(request) && request.source !== undefined && source.settings?.max_size !== undefined)
    return `The limit is that of the source. ${raise(request.source)}`
  return `The limit is the node's database.max_size, so first create the database without tables. ${raise(request.target)}`
}

const changedMeanwhile = ({ kind, target }: InstallRequest): DbClusterError =>
  new DbClusterError('CONFLICT', `${target} was deleted or replaced while this ${kind} ran`, {
    hint: 'this job has changed nothing. `dbcluster jobs` shows the others; repeat it if you still want it',
  })

/** The error for a request to create a database (a sign-up) under a name that is already taken. */
export const nameTaken = (database: string): DbClusterError =>
  new DbClusterError(
    'CONFLICT',
    `there is a database ${JSON.stringify(database)} already, and this sign-up has not made it`,
    {
      hint: 'choose another name, or delete that database. To repeat a sign-up, send the same from, labels, settings and owner',
    },
  )

/** The error for an install that needs an empty target, but finds tables in it. */
export const notEmpty = (database: string): DbClusterError =>
  new DbClusterError('CONFLICT', `there is a database ${JSON.stringify(database)} already, and it is not empty`, {
    hint: 'choose a new name, or delete this database. An import or a restore can replace it: replace=true, --replace. `.import` of the shell adds CSV to a database that has tables',
  })
