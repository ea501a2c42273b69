import type { DatabaseFile } from '@dbcluster/reader'
import { WriteLock } from '../write-lock.js'

/** The maximum number of cached lookups for one database. At the limit, the cache is emptied. */
const ANSWERS_MAX = 1_000
/** The time limit for getting the schema lock. It equals the longest time limit of a request, so the request's deadline always comes first. */
const LOCK_WAIT_MS = 600_000

/** Caches the results of schema lookups for the writes to one database. The cache is emptied when SQLite's `schema_version` changes. */
export class SchemaCache {
  /** Prevents column changes between a write's schema lookup and its commit. Shared for writes that return rows; exclusive for ALTER and DROP. */
  readonly lock = new WriteLock(LOCK_WAIT_MS)
  readonly #answers = new Map<string, Promise<unknown>>()
  /** The file object that {@link check} saw last. Each commit replaces the object, so `check` can skip its work if it gets the same object again. */
  #checkedFile: DatabaseFile | undefined
  #version: string | undefined

  /** Empties the cache if the schema has changed. `readVersion` must return the file's `schema_version`. */
  check(file: DatabaseFile, readVersion: () => unknown): void {
    if (file === this.#checkedFile) return
    try {
      const version = `${file.run} ${readVersion()}`
      if (version !== this.#version) this.#answers.clear()
      this.#version = version
      this.#checkedFile = file
    } catch {
      // Ignore the error, because the lookup that follows reports why the file cannot be read.
      this.clear()
    }
  }

  /** Returns the cached value for a key, or loads it. Concurrent callers share one `load`, and a failure is not cached. */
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
