/*
 * Finds out whether the original of a branch has changed. Each write replaces the data version, and nothing else does.
 * The position in the Raft log would not do, because a wake and an election add entries too.
 */
import { dataVersionOf } from '@dbcluster/admin'
import { type BranchPoint, branchPointsOf, stemsFromEarlier } from '@dbcluster/metadata'
import {
  BRANCH_POINTS_MAX,
  DbClusterError,
  type Decree,
  internalName,
  isOfLife,
  LIMITS,
  type OperationResults,
  parsePosition,
  type SchemaDiff,
} from '@dbcluster/protocol'
import type { RequestContext } from '@dbcluster/replica'
import { isKnownEmpty, runOwn, TARGET_WAITS_MS, type TargetComponents } from './empty-target.js'
import type { InstallRequest } from './plan.js'
import type { Fetched, Source } from './sources/source.js'

type Names = Readonly<Record<'branch' | 'original', string>>
type Found = Pick<SchemaDiff, 'original_changed' | 'original_deleted'>

/** What the decree of a new database keeps of the databases that its file has come from. */
export const nextBranchPoints = async (
  { coordinator }: Pick<TargetComponents, 'coordinator'>,
  { app, kind, source, target }: InstallRequest & { readonly app: string },
  { file, report, generation: past, resumes }: Fetched & { readonly file: string },
): Promise<Pick<Decree, 'branchPoints'>> => {
  if (kind === 'create') return {}
  const position = report.reached?.position
  const generation = past ?? (position === undefined ? 0 : parsePosition(position).generation)
  const own = generation === 0 ? undefined : { generation, dataVersion: await dataVersionOf(file) }
  const from = source === undefined ? undefined : coordinator.record(internalName(app, source))
  const replaced = coordinator.database(internalName(app, target))
  const ofLife = from !== undefined && isOfLife(from, { generation }) ? branchPointsOf(from) : []
  // An earlier generation of the source may have left its originals in other states.
  const line = generation === from?.decree.generation ? [...ofLife] : ofLife.map(withoutVersion)
  // A copy that returns to the name of its original becomes that original.
  const end = line.findIndex(({ database }) => database === target)
  if (end >= 0) line.length = end
  if (source !== undefined && source !== target && own && (kind === 'branch' || replaced === undefined))
    line.push({ database: source, ...own })
  else if (kind === 'restore' && source !== undefined && source !== target && own)
    line.push({ database: source, generation })
  if (resumes !== undefined) line.push({ database: target, generation: resumes })
  // A replaced database keeps its labels, which name its originals.
  const all = [...branchPointsOf(replaced).map(withoutVersion), ...line]
  const last = all.filter((one) => one === all.findLast(({ database }) => database === one.database))
  return last.length === 0 ? {} : { branchPoints: last.slice(-BRANCH_POINTS_MAX) }
}

const withoutVersion = ({ database, generation }: BranchPoint): BranchPoint => ({ database, generation })

/**
 * Whether `original` has left the state that the data of `branch` has come from, also through other branches.
 * It wakes neither, and the caller checks the rights to both.
 * @returns no field if the branch has no branch point in that database
 * @throws DbClusterError as a peek does
 */
export const checkOriginal = async (
  node: TargetComponents,
  context: RequestContext,
  { branch, original, timeoutMs }: Names & { readonly timeoutMs: number },
): Promise<Found> => {
  const [copy, record] = [branch, original].map((name) =>
    node.coordinator.database(internalName(context.principal.app, name)),
  )
  if (copy === undefined || record === undefined) return {}
  if (stemsFromEarlier(copy, record)) return { original_changed: true, original_deleted: true }
  const point = branchPointsOf(copy).find(({ database }) => database === original)
  if (point?.dataVersion === undefined) return {}
  // Each imported database has the version 0 until its first write.
  if (point.dataVersion === 0 && point.generation !== record.decree.generation) return { original_changed: true }
  const operation = { op: 'schema', database: original, peek: true, onlyVersion: true } as const
  const { version } = (await runOwn(node, context, { record, operation, timeoutMs })) as OperationResults['schema']
  return { original_changed: version !== point.dataVersion }
}

/**
 * Refuses a promotion that may drop writes to its target, unless it is forced. The target is fenced already, so the answer lasts.
 * @throws DbClusterError `CONFLICT`; as a peek does
 */
export const unlessOriginalChanged =
  (
    node: TargetComponents,
    context: RequestContext,
    { source, force, ...names }: Names & { readonly source: Source; readonly force: boolean },
  ): Source =>
  async (to, job) => {
    const timeoutMs = force ? TARGET_WAITS_MS : LIMITS.queryTimeoutMs
    const checking = checkOriginal(node, context, { ...names, timeoutMs })
    const { original_changed } = await (force ? checking.catch((): Found => ({})) : checking)
    const record = node.coordinator.database(internalName(context.principal.app, names.original))
    if (!force && original_changed !== false && record !== undefined)
      if (!(await isKnownEmpty(node, context, { database: names.original, record })))
        throw wouldDropWrites(names, original_changed)
    const fetched = await source(to, job)
    if (original_changed === undefined) return fetched
    const note = `the original had changed since the branch ${names.branch} was made. Those writes were not merged; a restore can bring them back`
    return {
      ...fetched,
      report: { ...fetched.report, original_changed, ...(original_changed && force && { notes: [note] }) },
    }
  }

const wouldDropWrites = ({ branch, original }: Names, isCertain: boolean | undefined): DbClusterError =>
  new DbClusterError(
    'CONFLICT',
    isCertain
      ? `${original} has run writes since the branch ${branch} was made, and a promotion would drop whatever they have changed`
      : `nothing shows that ${branch} has all writes to ${original}, so a promotion may drop some`,
    {
      hint: `nothing has changed. Make a new branch of ${original}, and repeat your changes there. Or drop the writes: force=true, --force`,
    },
  )
