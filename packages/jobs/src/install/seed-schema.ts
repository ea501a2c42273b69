import type { AdminComponents, Stamps } from '@dbcluster/admin'
import { stampOf, templateIn, templateOf } from '@dbcluster/metadata/internal'
import {
  type DatabaseRecord,
  type Decree,
  internalName,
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
  readonly decreed: Pick<Decree, 'stamp' | 'template'>
  readonly report: Pick<TransferStatus, 'is_behind' | 'notes'>
}

/** Stamps the file of an install, and compares it with the template that the database will have. */
export const seedSchema = (
  { coordinator, stamps }: SeedSchemaComponents,
  { app, databases }: Principal,
  {
    kind,
    source,
    target,
    file,
    stored,
  }: InstallRequest & { readonly file: string; readonly stored: SettingValues | undefined },
): SeedSchema => {
  const stamp = stampOfFile(stamps, file)
  if (kind === 'create') return { decreed: stamp === undefined ? {} : { stamp }, report: {} }
  const present = (name: string): DatabaseRecord | undefined => coordinator.database(internalName(app, name))
  const relatives = [present(target), source === undefined ? undefined : coordinator.record(internalName(app, source))]
  // If the name was deleted and made again, only the backup knows the template.
  const isReused = relatives.some((record) => record !== undefined && lifeOf(record) > 1)
  const template = [
    ...relatives.map((record) => record && templateOf(record)),
    kind === 'restore' && isReused ? templateIn(stored) : undefined,
  ].find((name) => name !== undefined && name !== target)
  const model = template === undefined ? undefined : present(template)
  const wanted = model && stampOf(model)
  const shown = databases === undefined ? `its template ${template}` : 'its template'
  return {
    decreed: { ...(stamp && { stamp }), ...(template && { template }) },
    report: stamp && wanted && stamp !== wanted ? reportOn(stamps.judge(stamp, wanted).state, shown) : {},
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
