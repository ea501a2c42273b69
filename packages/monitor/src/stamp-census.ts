import { originalOf, stampOf, templateOf } from '@dbcluster/metadata/internal'
import type { DatabaseRecord } from '@dbcluster/protocol'
import { lacksMigration } from '@dbcluster/protocol/internal'

interface Group {
  readonly key: string
  readonly stamp: string
  /** A full name. Undefined also for branches and restored copies, which nobody has to migrate. */
  readonly template: string | undefined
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
    const own = originalOf(record) === undefined ? templateOf(record) : undefined
    const template = own && name.slice(0, name.indexOf('_') + 1) + own
    const key = `${template} ${stamp}`
    const group = this.#groups.get(key) ?? { key, stamp, template, names: new Set() }
    group.names.add(name)
    this.#groups.set(key, group)
    this.#groupOf.set(name, group)
  }

  /** The full names of the databases that lack a migration of their template, in no order. */
  behind(): readonly string[] {
    const isBehind = ({ stamp, template = '' }: Group): boolean =>
      lacksMigration(stamp, this.#groupOf.get(template)?.stamp ?? stamp)
    return [...this.#groups.values()].filter(isBehind).flatMap(({ names }) => [...names])
  }
}
