import type { DatabaseFile } from '@dbcluster/reader'
import { WriteLock } from '../write-lock.js'

/** Answers for one database. At the limit, the cache starts empty again. */
const ANSWERS_MAX = 1_000
/** No request has a longer time limit, so its own one ends the wait. */
const LOCK_WAIT_MS = 600_000

/** What writes have looked up in the schema of one database. SQLite numbers the versions of a schema, and a new number empties the cache. */
export class SchemaCache {
  /** Writes that return rows share it from the lookup of their columns to their commit. Those that can change columns take it alone. */
  readonly lock = new WriteLock(LOCK_WAIT_MS)
  readonly #answers = new Map<string, Promise<unknown>>()
  /** Each commit gives leases a new file object, so the number is read only once between two commits. */
  #checkedFile: DatabaseFile | undefined
  #version: string | undefined

  /**
   * Empties the cache if the schema has changed.
   * @param readVersion SQLite's `schema_version` of the file
   */
  check(file: DatabaseFile, readVersion: () => unknown): void {
    if (file === this.#checkedFile) return
    try {
      const version = `${file.run} ${readVersion()}`
      if (version !== this.#version) this.#answers.clear()
      this.#version = version
      this.#checkedFile = file
    } catch {
      // The lookup that follows reports why the file cannot be read.
      this.clear()
    }
  }

  /** The answer for a key. Callers share one `load`, and a failure is not kept. */
  get<T>(key: string, load: () => Promise<T>): Promise<T> {
    const known = this.#answers.get(key)
    if (known !== undefined) return known as Promise<T>
    if (this.#answers.size >= ANSWERS_MAX) this.#answers.clear()
    const answer = load()
    this.#answers.set(key, answer)
    answer.catch(() => this.#answers.get(key) === answer && this.#answers.delete(key))
    return answer
  }

  clear(): void {
    this.#answers.clear()
    this.#checkedFile = undefined
    this.#version = undefined
  }
}
