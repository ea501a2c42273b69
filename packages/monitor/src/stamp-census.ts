import { originalOf, stampOf, templateGenerationOf, templateOf, templatesOf } from '@dbcluster/metadata'
import { type DatabaseRecord, lacksMigration, lifeOf } from '@dbcluster/protocol'

interface Group {
  readonly key: string
  readonly stamp: string
  /** Its app, life, template and stamp are those of the whole group. */
  readonly sample: DatabaseRecord
  readonly names: Set<string>
}

/** The databases of the network, grouped by their template and the stamp of their schema. */
export class StampCensus {
  readonly #groups = new Map<string, Group>()
  readonly #groupOf = new Map<string, Group>()

  observe(record: DatabaseRecord): void {
    const { name } = record
    const before = this.#groupOf.get(name)
    before?.names.delete(name)
    if (before?.names.size === 0) this.#groups.delete(before.key)
    const stamp = stampOf(record)
    if (record.deleted || !record.established || stamp === undefined) return void this.#groupOf.delete(name)
    const template = `${prefixOf(record)}${templateOf(record) ?? ''} ${templateGenerationOf(record)}`
    const key = `${template} ${stamp} ${lifeOf(record)} ${record.lifeEnd?.generation} ${isCopy(record)}`
    const group = this.#groups.get(key) ?? { key, stamp, sample: record, names: new Set() }
    group.names.add(name)
    this.#groups.set(key, group)
    this.#groupOf.set(name, group)
  }

  /** The full names of the databases that lack a migration of one of their templates, in no order. */
  behind(): readonly string[] {
    const isBehind = ({ stamp, sample }: Group): boolean =>
      !isCopy(sample) &&
      templatesOf(sample, (database) => this.#groupOf.get(prefixOf(sample) + database)?.sample).some(
        ({ record }) => record !== undefined && lacksMigration(stamp, stampOf(record) ?? stamp),
      )
    return [...this.#groups.values()].filter(isBehind).flatMap(({ names }) => [...names])
  }
}

/** Nobody has to migrate branches and restored copies. */
const isCopy = (record: DatabaseRecord): boolean => originalOf(record) !== undefined
const prefixOf = ({ name }: DatabaseRecord): string => name.slice(0, name.indexOf('_') + 1)
