import { hash } from 'node:crypto'
import { LruMap } from '@dbcluster/base'
import type { SchemaGroup } from '@dbcluster/protocol'
import { EMPTY_HASH, lacksMigration, readStamp } from '@dbcluster/protocol'
import { type HeldLease, readCatalog } from '@dbcluster/replica'
import { originalDefinition } from '@dbcluster/sql'
import { DEFINITIONS, type Definition, normalizedSchema } from '../databases/compare-schemas.js'

const SCHEMAS_MAX = 1_000
const LISTS_MAX = 64
const MISSING_MAX = 100
/** Longer names of migrations are cut, which limits the memory of a list. */
const NAME_MAX_CHARS = 255

/** Makes the stamps of schemas. Most databases of an app have the same one, so it remembers what recent hashes stand for. */
export class Stamps {
  /** The hash of the normalized definitions, by that of their stored texts. */
  readonly #schemas = new LruMap<string>(SCHEMAS_MAX)
  readonly #migrations = new LruMap<readonly string[]>(LISTS_MAX)

  /** @throws ReadFailure */
  ofFile(file: HeldLease['file']): string {
    const { definitions, migrations } = readCatalog(file, DEFINITIONS)
    const stored = hash('sha256', JSON.stringify(definitions))
    const asWritten = ([type, name, sql = '']: readonly string[]) =>
      ({ type, name, sql: originalDefinition(sql) }) as Definition
    const schema = this.#schemas.get(stored) ?? hashOf(normalizedSchema(definitions.map(asWritten)))
    this.#schemas.set(stored, schema)
    return `${schema}.${migrations.length}.${this.remember(migrations)}`
  }

  /** Notes the names of a database's migrations. @returns their hash */
  remember(given: readonly unknown[]): string {
    const names = given.map((name) => String(name).slice(0, NAME_MAX_CHARS)).sort()
    const key = hashOf(names)
    this.#migrations.set(key, names)
    return key
  }

  /** How a stamp stands to a different one of its template. */
  judge(stamp: string, ofTemplate: string): Pick<SchemaGroup, 'state' | 'missing'> {
    if (readStamp(stamp).names === readStamp(ofTemplate).names) return { state: 'different', missing: [] }
    const [own, wanted] = [this.migrationsOf(stamp), this.migrationsOf(ofTemplate)]
    if (own === undefined || wanted === undefined)
      return { state: lacksMigration(stamp, ofTemplate) ? 'behind' : 'unknown', missing: null }
    const applied = new Set(own)
    const missing = wanted.filter((name) => !applied.has(name)).slice(0, MISSING_MAX)
    return { state: missing.length > 0 ? 'behind' : 'ahead', missing }
  }

  /** The names of the migrations in a stamp, if this node has seen them lately. */
  migrationsOf(stamp: string): readonly string[] | undefined {
    const { count, names } = readStamp(stamp)
    return count === 0 ? [] : this.#migrations.get(names)
  }
}

const hashOf = (texts: readonly string[]): string =>
  texts.length === 0 ? EMPTY_HASH : hash('sha256', JSON.stringify(texts)).slice(0, EMPTY_HASH.length)
