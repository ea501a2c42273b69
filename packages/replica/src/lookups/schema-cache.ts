import type { DatabaseFile } from '@dbcluster/reader'

/** The maximum number of cached lookups for one database. At the limit, the cache is emptied. */
const ANSWERS_MAX = 1_000

/** Caches the results of schema lookups for the writes to one database. The cache is emptied when SQLite's `schema_version` changes. */
export class SchemaCache {
  readonly #answers = new Map<string, { readonly loading: Promise<unknown>; value?: unknown }>()
  /** The file that {@link check} saw last. Each commit creates a new `DatabaseFile` object, so the same object implies the same schema. */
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
      // The file is unreadable. Do not throw here, because the caller's next schema lookup will report the error.
      this.clear()
    }
  }

  /** Returns the cached value for a key, or loads it. Concurrent callers share one `load`, and a failure is not cached. */
  get<T>(key: string, load: () => Promise<T>): Promise<T> {
    const known = this.#answers.get(key)
    if (known !== undefined) return known.loading as Promise<T>
    if (this.#answers.size >= ANSWERS_MAX) this.#answers.clear()
    const answer = { loading: load() }
    this.#answers.set(key, answer)
    answer.loading.then(
      (value) => Object.assign(answer, { value }),
      () => this.#answers.get(key) === answer && this.#answers.delete(key),
    )
    return answer.loading
  }

  /** The value for a key, if it has been loaded. */
  peek<T>(key: string): T | undefined {
    return this.#answers.get(key)?.value as T | undefined
  }

  clear(): void {
    this.#answers.clear()
    this.#checkedFile = undefined
    this.#version = undefined
  }
}
