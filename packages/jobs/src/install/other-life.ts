/*
 * Keeps the data of one life of a name from the credentials of another. Such data never continues the life that has the name:
 * the install is refused, or it begins a new life.
 */
import {
  backupsOf,
  endEarlierKeys,
  isRestoredFrom,
  type KeyListComponents,
  type StoreComponents,
} from '@dbcluster/admin'
import type { Backup } from '@dbcluster/backup'
import type { CallerRequest } from '@dbcluster/coordinator'
import { branchPointsOf } from '@dbcluster/metadata'
import {
  type DatabaseRecord,
  DbClusterError,
  internalName,
  isOfLife,
  LIFE_END_LEVEL,
  type LifeMark,
  type Principal,
  splitInternalName,
} from '@dbcluster/protocol'
import type { RequestContext } from '@dbcluster/replica'
import { isKnownEmpty, type TargetComponents } from './empty-target.js'
import type { InstallRequest } from './plan.js'
import type { Fetched, Source } from './sources/source.js'

/** Where an install takes its data, and where it puts them. */
interface Move {
  readonly database: string
  readonly as: string
  /** The life of a past state. Absent: the present state is copied. */
  readonly past?: PastLife
  /** The network that the caller has named. */
  readonly network?: string | undefined
}

/** A life of this network, or the last life of a name in another one. */
type PastLife = LifeMark | { readonly network: string; readonly earlierEndMs?: number | undefined }

const NEW_LIFE =
  'the data is not from the database that had this name, so the keys and tokens of that one have ended: make new ones'

/**
 * Wraps the source of an install. Data of another life may replace only an empty database that no sign-up has made, since any request
 * creates one after a deletion. It may also replace any database if the caller has named the network of the backup.
 * @returns a source that throws `CONFLICT` otherwise
 */
export const withinLife =
  (node: TargetComponents, context: RequestContext, move: Move, source: Source): Source =>
  async (to, job) => {
    const recordOf = (database: string) => node.coordinator.record(internalName(context.principal.app, database))
    const life = lifeOfTarget(move, recordOf(move.database))
    if (life === undefined) return source(to, job)
    const living = () => node.coordinator.database(internalName(context.principal.app, move.as))
    const record = living()
    if (record !== undefined && !isOwn(record, life) && move.network === undefined) {
      const isUnowned = !record.decree.signUp && (await isKnownEmpty(node, context, { database: move.as, record }))
      if (!isUnowned) throw ofEarlier(move)
    }
    const fetched = await source(to, job)
    const target = living()
    if (target !== undefined && isOwn(target, life)) return { ...fetched, continuesLife: true }
    const notes = target && { notes: [...(fetched.report.notes ?? []), NEW_LIFE] }
    const resumes = 'generation' in life ? life.generation : undefined
    const earlierEndMs = 'network' in life ? life.earlierEndMs : undefined
    return { ...fetched, beginsLife: true, resumes, earlierEndMs, report: { ...fetched.report, ...notes } }
  }

/**
 * Ends the keys of other owners, if a file is about to begin a life of its name. So it does if the file fills a database that a mere
 * request has created, because that may have been a late request of such a key.
 * @returns what the coordinator needs to know of that life
 */
export const prepareLife = async (
  node: KeyListComponents,
  principal: Principal,
  { target: database, replace, fetched }: Pick<InstallRequest, 'target' | 'replace'> & { readonly fetched: Fetched },
): Promise<Partial<CallerRequest<'seed'>>> => {
  const { beginsLife, resumes, earlierEndMs } = fetched
  const decree = node.coordinator.database(internalName(principal.app, database))?.decree
  const fillsUnowned = !replace && !fetched.continuesLife && !decree?.signUp && !decree?.seed
  if (beginsLife || decree === undefined || fillsUnowned) await endEarlierKeys(node, principal, { database, resumes })
  return {
    ...(beginsLife && { beginsLife }),
    ...(earlierEndMs && node.coordinator.level >= LIFE_END_LEVEL && { earlierEndMs }),
  }
}

/** The life of the target's name that the data has come from, if any. */
const lifeOfTarget = ({ database, as, past }: Move, source: DatabaseRecord | undefined): PastLife | undefined => {
  if (database === as) return past
  if (source === undefined || (past !== undefined && !isOwn(source, past))) return undefined
  return branchPointsOf(source).find((point) => point.database === as)
}

/** A database that was deleted and restored has a new life, but the same owner. Its branch point in its own name shows that. */
const isOwn = (record: DatabaseRecord, life: PastLife): boolean => {
  if ('network' in life) return isRestoredFrom(record, life.network)
  const { database } = splitInternalName(record.name)
  const resumed = branchPointsOf(record).find((point) => point.database === database)
  return isOfLife(record, life) || resumed?.generation === life.generation
}

/**
 * The life that a backup is of. The restored keys of a lost network belong to the last life of each name, so no other life of that
 * network returns to its name.
 * @throws DbClusterError `CONFLICT` for such a life; `BACKUP_DAMAGED`, `BACKUP_STORE_FAILED`
 */
export const lifeOfBackup = async (
  node: StoreComponents,
  { deadline: { signal } }: RequestContext,
  { database, as, backup }: Pick<Move, 'database' | 'as'> & { readonly backup: Backup },
): Promise<PastLife> => {
  const { network, generation } = backup
  const isHere = network === node.coordinator.roster?.networkId
  if (database !== as) return isHere ? { generation } : { network }
  const backups = backupsOf(node)
  // A backup without the id is of the first cluster of its life, or that life has no id.
  const idOf = async (one: Backup): Promise<string> => {
    const { life_id, cluster_id } = await backups.catalog().read(one, signal)
    return life_id ?? cluster_id
  }
  if (isHere) return { generation, lifeId: await idOf(backup) }
  const all = await backups.listOf(network, backup.database, signal)
  const last = all.at(-1) ?? backup
  // Only a set-back of the disks gives a generation out again, and it raises the recovery.
  const isLast = last.generation === generation && last.note?.position?.recovery === backup.note?.position?.recovery
  if (isLast || (await idOf(backup)) === (await idOf(last)))
    return { network, earlierEndMs: (await backups.catalog().read(backup, signal)).earlier_end_ms }
  throw new DbClusterError(
    'CONFLICT',
    `this state is not known to be of the last database named ${database} in the network ${network}, so it may be another customer's`,
    { hint: 'nothing has changed. Choose a later time, or restore it under another name: as, --as' },
  )
}

const ofEarlier = ({ database, as }: Move): DbClusterError =>
  new DbClusterError(
    'CONFLICT',
    `${database === as ? 'this state' : database} stems from an earlier database named ${as}, and the present ${as} may belong to another customer`,
    {
      hint: `nothing has changed. Use the data under another name. Or delete ${as}, which ends its keys and tokens, and then restore or branch to that name`,
    },
  )
