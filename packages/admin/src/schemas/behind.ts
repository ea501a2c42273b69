import { authorize } from '@dbcluster/auth'
import { originalOf, stampOf, templatesOf } from '@dbcluster/metadata'
import { Selection, viewOf } from '@dbcluster/monitor'
import {
  type DatabaseRecord,
  type Operation,
  type OperationResults,
  readStamp,
  type SchemaGroup,
  splitInternalName,
} from '@dbcluster/protocol'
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

/** A template, with its stamp if that is known. */
interface Model {
  readonly template: string
  readonly wanted: string | undefined
}

/** Databases with the same templates and the same migrations. */
interface Group {
  /** The stamp of the first database. */
  readonly own: string | undefined
  /** Their template, then the template of that one, and so on. */
  readonly models: readonly [Model, ...Model[]]
  readonly databases: string[]
  /** How many have changed their schema in the last minute. */
  changed: number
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
  const find = (database: string): DatabaseRecord | undefined =>
    view.sees(view.prefix + database) ? coordinator.database(view.prefix + database) : undefined

  const add = (record: DatabaseRecord): void => {
    const { database } = splitInternalName(record.name)
    if (!filters.copies && originalOf(record) !== undefined && !filters.match?.includes(database)) return
    const chain = given === undefined ? templatesOf(record, find) : [{ database: given, record: find(given) }]
    const [first, ...further] = chain.flatMap(({ database: template, record: model }, at): Model | [] => {
      if (template === database || !view.sees(view.prefix + template) || (at > 0 && model === undefined)) return []
      if (model !== undefined) templates.add(template)
      return { template, wanted: model && stampOf(model) }
    })
    if (first === undefined) {
      counts.without_template += 1
      return
    }
    const own = first.wanted && stampOf(record)
    const key = `${first.template} ${own && readStamp(own).names} ${own && own === first.wanted}`
    const group = byKey.get(key) ?? { own, models: [first, ...further], databases: [], changed: 0 }
    byKey.set(key, group)
    group.databases.push(database)
    if ((record.schema?.atMs ?? 0) > sinceMs) group.changed += 1
  }
  // The scan lets other requests run between its slices, so the work is done inside of it.
  await new Selection(view, filters, nodesUp(network)).find(coordinator, (record) => {
    add(record)
    return false
  })

  const found = [...byKey.values()].sort((a, b) => b.databases.length - a.databases.length)
  const differing = found.filter(({ own, models }) => models.some(({ wanted }) => own && wanted && own !== wanted))
  await lookUpNames(node, differing.slice(0, LOOKUPS_MAX))
  let migrated = 0
  const groups = found.flatMap((group) => {
    const { databases, changed } = group
    const verdict = judge(node.stamps, group)
    counts[verdict?.state ?? 'up_to_date'] += databases.length
    if (verdict === undefined) migrated += changed
    return verdict === undefined ? [] : { ...verdict, count: databases.length, databases: databases.slice(0, limit) }
  })
  return {
    counts,
    templates: [...templates].sort(),
    migrated_last_minute: migrated,
    groups: groups.slice(0, GROUPS_MAX),
  }
}

/** How a group stands to its templates. Of the further ones, only a missing migration counts. @returns undefined if it is up to date */
const judge = (
  stamps: Stamps,
  { own, models }: Group,
): Pick<SchemaGroup, 'state' | 'missing' | 'template'> | undefined => {
  const verdicts = models.map(({ template, wanted }) => {
    if (own === undefined || wanted === undefined) return { state: 'unknown', missing: null, template } as const
    return own === wanted ? undefined : { ...stamps.judge(own, wanted), template }
  })
  const inState = (state: SchemaGroup['state']) => verdicts.find((one) => one?.state === state)
  return inState('behind') ?? verdicts[0] ?? inState('unknown')
}

/** Reads one database for each unknown list. A running migration goes by name, so the last of a group is the least likely to have changed. */
const lookUpNames = async ({ stamps, readMigrations }: Components, groups: readonly Group[]): Promise<void> => {
  const samples = new Map<string, string>()
  for (const { own, models, databases } of groups) {
    if (own !== undefined) samples.set(own, databases.at(-1) ?? '')
    for (const { template, wanted } of models) if (wanted !== undefined) samples.set(wanted, template)
  }
  const unknown = [...samples].filter(([stamp]) => stamps.migrationsOf(stamp) === undefined)
  await Promise.allSettled(unknown.map(async ([, database]) => stamps.remember(await readMigrations(database))))
}
