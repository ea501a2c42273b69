import type { DatabaseFile } from '@dbcluster/reader'
import { WriteLock } from '../write-lock.js'

/** The most cached answers for one database. At the limit, the cache is emptied. */
const ANSWERS_MAX = 1_000
/** As long as the longest time limit of a request, so the request's deadline always ends the wait first. */
const LOCK_WAIT_MS = 600_000

/** What writes have looked up in the schema of one database. SQLite numbers the versions of a schema, and a new number empties the cache. */
export class SchemaCache {
  /** A write that returns rows holds this lock shared, from the lookup of its columns to its commit. A write that can change columns holds it exclusively. */
  readonly lock = new WriteLock(LOCK_WAIT_MS)
  readonly #answers = new Map<string, Promise<unknown>>()
  /** The file object of the last check. Each commit creates a new object, so the schema version is read only once between two commits. */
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
