import type { AdminComponents, Stamps } from '@dbcluster/admin'
import { stampOf, templateGenerationOf, templateIn, templateOf, templatesOf } from '@dbcluster/metadata'
import {
  type DatabaseRecord,
  type Decree,
  internalName,
  isOfLife,
  lifeOf,
  type Principal,
  type SchemaGroup,
  type SettingValues,
  type TransferStatus,
} from '@dbcluster/protocol'
import type { InstallRequest } from './plan.js'

/** What {@link seedSchema} needs from the node. */
export type SeedSchemaComponents = Pick<AdminComponents, 'coordinator'> & { readonly stamps: Stamps }

/** What the schema of a file means for the database that is made from it. */
export interface SeedSchema {
  readonly decreed: Pick<Decree, 'stamp' | 'template' | 'templateGeneration'>
  readonly report: Pick<TransferStatus, 'is_behind' | 'notes'>
}

/** An install with its file. */
interface Seed extends InstallRequest {
  readonly file: string
  /** The settings of the source. */
  readonly stored: SettingValues | undefined
  /** The generation of the source that the file has come from; 0 for none of this network. */
  readonly generation: number
}

/** Stamps the file of an install, and compares it with the templates that the database will have. */
export const seedSchema = (
  { coordinator, stamps }: SeedSchemaComponents,
  { app, databases }: Principal,
  { kind, source, target, file, stored, generation }: Seed,
): SeedSchema => {
  const stamp = stampOfFile(stamps, file)
  const withLife = (templateGeneration: number | undefined): SeedSchema['decreed'] => ({
    ...(stamp && { stamp }),
    ...(templateGeneration && { templateGeneration }),
  })
  if (kind === 'create') return { decreed: withLife(generation), report: {} }
  const present = (name: string): DatabaseRecord | undefined => coordinator.database(internalName(app, name))
  const from = source === undefined ? undefined : coordinator.record(internalName(app, source))
  const isEarlier = from !== undefined && generation > 0 && !isOfLife(from, { generation })
  const relative = [present(target), isEarlier ? undefined : from].find(
    (record) => record !== undefined && (templateOf(record) ?? target) !== target,
  )
  // If the name was deleted and made again, only the backup knows the template.
  const isReused = [present(target), from].some((record) => record !== undefined && lifeOf(record) > 1)
  const template = relative ? templateOf(relative) : kind === 'restore' && isReused ? templateIn(stored) : undefined
  if (template === undefined || template === target) return { decreed: withLife(undefined), report: {} }
  const models = relative ? templatesOf(relative, present) : [{ database: template, record: present(template) }]
  const reports = models.map(({ database, record }) => {
    const wanted = record && stampOf(record)
    const shown = databases === undefined ? `its template ${database}` : 'its template'
    return stamp && wanted && stamp !== wanted ? reportOn(stamps.judge(stamp, wanted).state, shown) : {}
  })
  return {
    decreed: { template, ...withLife(relative && templateGenerationOf(relative)) },
    report: reports.find(({ is_behind }) => is_behind) ?? reports[0] ?? {},
  }
}

/** A sweep stamps the database later if this fails. */
const stampOfFile = (stamps: Stamps, path: string): string | undefined => {
  try {
    return stamps.ofFile({ path, run: 'seed', isImmutable: true })
  } catch {
    return undefined
  }
}

const reportOn = (state: SchemaGroup['state'], template: string): SeedSchema['report'] => {
  if (state === 'behind')
    return {
      is_behind: true,
      notes: [`it lacks migrations that ${template} has: migrate it before the application uses it`],
    }
  return state === 'ahead' ? {} : { notes: [`its schema differs from that of ${template}`] }
}
