/*
 * Finds out whether the original of a branch has changed. Each write replaces the data version, and nothing else does.
 * The position in the Raft log would not do, because a wake and an election add entries too.
 */
import { dataVersionOf } from '@dbcluster/admin'
import { type BranchPoint, branchPointsOf, stemsFromEarlier } from '@dbcluster/metadata/internal'
import {
  type Decree,
  internalName,
  lifeOf,
  type OperationResults,
  parsePosition,
  type SchemaDiff,
} from '@dbcluster/protocol'
import { BRANCH_POINTS_MAX } from '@dbcluster/protocol/internal'
import type { RequestContext } from '@dbcluster/replica'
import { runOwn, type TargetComponents } from './empty-target.js'
import type { InstallRequest } from './plan.js'
import type { Fetched, Source } from './sources/source.js'

type Names = Readonly<Record<'branch' | 'original', string>>
type Found = Pick<SchemaDiff, 'original_changed' | 'original_deleted'>

/** A promotion may be the repair of an unavailable original, so it waits only this long for it. */
const PROMOTION_WAITS_MS = 5_000

/** What the decree of a new database keeps of the databases that its file has come from. */
export const nextBranchPoints = async (
  { coordinator }: Pick<TargetComponents, 'coordinator'>,
  { app, kind, source, target }: InstallRequest & { readonly app: string },
  { file, report, generation: past }: Fetched & { readonly file: string },
): Promise<Pick<Decree, 'branchPoints'>> => {
  if (kind === 'create') return {}
  const position = report.reached?.position
  const generation = past ?? (position === undefined ? 0 : parsePosition(position).generation)
  const own = generation === 0 ? undefined : { generation, dataVersion: await dataVersionOf(file) }
  const from = source === undefined ? undefined : coordinator.record(internalName(app, source))
  const replaced = coordinator.database(internalName(app, target))
  const ofLife = from !== undefined && generation >= lifeOf(from) ? branchPointsOf(from) : []
  // An earlier generation of the source may have left its originals in other states.
  const line = generation === from?.decree.generation ? [...ofLife] : ofLife.map(withoutVersion)
  // A copy that returns to the name of its original becomes that original.
  const end = line.findIndex(({ database }) => database === target)
  if (end >= 0) line.length = end
  if (source !== undefined && source !== target && own && (kind === 'branch' || replaced === undefined))
    line.push({ database: source, ...own })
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

/** Adds to the report of a promotion whether it replaces later writes. It checks after the copy, which may take long. */
export const withChangeOfOriginal =
  (
    node: TargetComponents,
    context: RequestContext,
    { source, branch, original }: Names & { readonly source: Source },
  ): Source =>
  async (to, job) => {
    const fetched = await source(to, job)
    const since = `since the branch ${branch} was made`
    const noteOn = ({ original_deleted }: Found): string =>
      original_deleted
        ? `${branch} stems from an earlier database named ${original}, and has replaced the data of another one. A restore can bring that back`
        : `the original had changed ${since}. Those writes were not merged; a restore can bring them back`
    const more = await checkOriginal(node, context, { branch, original, timeoutMs: PROMOTION_WAITS_MS }).then(
      (found) => ({
        ...(found.original_changed !== undefined && { original_changed: found.original_changed }),
        ...(found.original_changed && { notes: [noteOn(found)] }),
      }),
      () => ({ notes: [`the original could not be read, so it may have changed ${since}`] }),
    )
    return { ...fetched, report: { ...fetched.report, ...more } }
  }
