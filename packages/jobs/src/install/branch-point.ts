/*
 * Finds out whether the original of a branch has changed. Each write replaces the data version, and nothing else does.
 * The position in the Raft log would not do, because a wake and an election add entries too.
 */
import { dataVersionOf } from '@dbcluster/admin'
import { COPY_OF, settingValuesOf } from '@dbcluster/metadata'
import { type Decree, internalName, type OperationResults, parsePosition } from '@dbcluster/protocol'
import type { RequestContext } from '@dbcluster/replica'
import { runOwn, type TargetComponents } from './empty-target.js'
import type { Fetched, Source } from './sources/source.js'

type Names = Readonly<Record<'branch' | 'original', string>>

/** A promotion may be the repair of an unavailable original, so it waits only this long for it. */
const PROMOTION_WAITS_MS = 5_000

/** What the decree of a new branch keeps of its source. */
export const branchPointOf = async ({
  file,
  report,
}: Fetched & { readonly file: string }): Promise<Pick<Decree, 'branchPoint'>> => {
  const position = report.reached?.position
  if (position === undefined) return {}
  return { branchPoint: { generation: parsePosition(position).generation, dataVersion: await dataVersionOf(file) } }
}

/**
 * Whether `original` has left the state that `branch` began with. It wakes neither, and the caller checks the rights to both.
 * @returns undefined if the branch has no branch point in that database
 * @throws DbClusterError as a peek does
 */
export const hasOriginalChanged = async (
  node: TargetComponents,
  context: RequestContext,
  { branch, original, timeoutMs }: Names & { readonly timeoutMs: number },
): Promise<boolean | undefined> => {
  const [copy, record] = [branch, original].map((name) =>
    node.coordinator.database(internalName(context.principal.app, name)),
  )
  const point = copy && settingValuesOf(copy)?.[COPY_OF] === original ? copy.decree.branchPoint : undefined
  if (point === undefined || record === undefined) return undefined
  // Each imported database has the version 0 until its first write.
  if (point.dataVersion === 0 && point.generation !== record.decree.generation) return true
  const operation = { op: 'schema', database: original, peek: true, onlyVersion: true } as const
  const { version } = (await runOwn(node, context, { record, operation, timeoutMs })) as OperationResults['schema']
  return version !== point.dataVersion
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
    const found = await hasOriginalChanged(node, context, { branch, original, timeoutMs: PROMOTION_WAITS_MS }).then(
      (changed) => ({
        ...(changed !== undefined && { original_changed: changed }),
        ...(changed && {
          notes: [`the original had changed ${since}. Those writes were not merged; a restore can bring them back`],
        }),
      }),
      () => ({ notes: [`the original could not be read, so it may have changed ${since}`] }),
    )
    return { ...fetched, report: { ...fetched.report, ...found } }
  }
