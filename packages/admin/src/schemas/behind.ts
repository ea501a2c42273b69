import { authorize } from '@dbcluster/auth'
import { originalOf, stampOf, templateOf } from '@dbcluster/metadata/internal'
import { Selection, viewOf } from '@dbcluster/monitor'
import { type DatabaseRecord, type Operation, type OperationResults, splitInternalName } from '@dbcluster/protocol'
import { readStamp } from '@dbcluster/protocol/internal'
import type { RequestContext } from '@dbcluster/replica'
import type { AdminComponents } from '../components.js'
import { existing } from '../find-database.js'
import { nodesUp } from '../lists.js'
import type { Stamps } from './stamps.js'

type Result = OperationResults['behind']
type Request = Extract<Operation, { readonly op: 'behind' }>

const GROUPS_MAX = 1_000
/** So many of the largest groups get the names of their migrations, if this node does not remember them. */
const LOOKUPS_MAX = 16
const MINUTE_MS = 60_000

interface Components extends Pick<AdminComponents, 'coordinator' | 'network' | 'nowMs'> {
  readonly stamps: Stamps
  /** Reads the names of a database's migrations without waking it. */
  readMigrations(database: string): Promise<readonly unknown[]>
}

/** Databases with one template and the same migrations. */
interface Group {
  readonly template: string
  /** Those of the first database and of the template, if both are known. */
  readonly stamps: { readonly own: string; readonly wanted: string } | undefined
  readonly databases: string[]
}

/** The operation `behind`. It compares the stamps in the records. @throws DbClusterError `INVALID_VALUE`; `DATABASE_NOT_FOUND` or `FORBIDDEN` for the template */
export const behind = async (node: Components, context: RequestContext, request: Request): Promise<Result> => {
  const { template: given, limit, ...filters } = request
  const { coordinator, network } = node
  if (given !== undefined) {
    authorize(context.principal, 'read', given)
    existing(node, context, given)
  }
  const view = viewOf(context.principal, context.principal.app)
  const counts = { up_to_date: 0, behind: 0, different: 0, ahead: 0, unknown: 0, without_template: 0 }
  const byKey = new Map<string, Group>()
  const templates = new Set<string>()
  const sinceMs = node.nowMs() - MINUTE_MS
  let migrated = 0

  const add = (record: DatabaseRecord): void => {
    const { database } = splitInternalName(record.name)
    if (!filters.copies && originalOf(record) !== undefined && !filters.match?.includes(database)) return
    const template = given ?? templateOf(record) ?? database
    const model = view.sees(view.prefix + template) ? coordinator.database(view.prefix + template) : undefined
    const [own, wanted] = [stampOf(record), model && stampOf(model)]
    if (model !== undefined && template !== database) templates.add(template)
    if (!view.sees(view.prefix + template) || template === database) counts.without_template += 1
    else if (own !== undefined && own === wanted) {
      counts.up_to_date += 1
      if ((record.schema?.atMs ?? 0) > sinceMs) migrated += 1
    } else {
      const stamps = own === undefined || wanted === undefined ? undefined : { own, wanted }
      const key = `${template} ${stamps && readStamp(stamps.own).names}`
      if (byKey.get(key)?.databases.push(database) === undefined)
        byKey.set(key, { template, stamps, databases: [database] })
    }
  }
  // The scan lets other requests run between its slices, so the work is done inside of it.
  await new Selection(view, filters, nodesUp(network)).find(coordinator, (record) => {
    add(record)
    return false
  })

  const found = [...byKey.values()].sort((a, b) => b.databases.length - a.databases.length)
  await lookUpNames(node, found.slice(0, LOOKUPS_MAX))
  const groups = found.map(({ template, stamps, databases }) => ({
    ...(stamps ? node.stamps.judge(stamps.own, stamps.wanted) : ({ state: 'unknown', missing: null } as const)),
    template,
    count: databases.length,
    databases: databases.slice(0, limit),
  }))
  for (const { state, count } of groups) counts[state] += count
  return {
    counts,
    templates: [...templates].sort(),
    migrated_last_minute: migrated,
    groups: groups.slice(0, GROUPS_MAX),
  }
}

/** Reads one database for each unknown list. A running migration goes by name, so the last of a group is the least likely to have changed. */
const lookUpNames = async ({ stamps, readMigrations }: Components, groups: readonly Group[]): Promise<void> => {
  const samples = new Map<string, string>()
  for (const group of groups)
    if (group.stamps !== undefined)
      samples.set(group.stamps.own, group.databases.at(-1) ?? '').set(group.stamps.wanted, group.template)
  const unknown = [...samples].filter(([stamp]) => stamps.migrationsOf(stamp) === undefined)
  await Promise.allSettled(unknown.map(async ([, database]) => stamps.remember(await readMigrations(database))))
}
