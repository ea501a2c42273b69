import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { replaceDurably } from '@dbcluster/base'
import type { Logger } from '@dbcluster/protocol'
import pLimit from 'p-limit'
import type { Stored } from './components.js'

const checksumOf = (json: string): string => createHash('sha256').update(json).digest('hex')

/**
 * A JSON value in a file, with a checksum. The scrub is for bad disks, so it does not trust its own files: a flipped bit in a cursor
 * would skip replicas.
 */
export class StateFile<T> implements Stored<T> {
  readonly #path: string
  readonly #logger: Logger
  readonly #writing = pLimit(1)
  /** The value that the next write takes. Values that arrive during a write replace each other. */
  #next: T | undefined
  #hasFailed = false

  constructor(path: string, logger: Logger) {
    this.#path = path
    this.#logger = logger
  }

  read(): T | undefined {
    try {
      const { sha256, value } = JSON.parse(readFileSync(this.#path, 'utf8'))
      if (sha256 !== checksumOf(JSON.stringify(value))) throw new Error('its checksum does not match')
      return value
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT')
        this.#logger.warn('A file of the scrub is unreadable, and is begun again', this.#fieldsOf(error))
      return undefined
    }
  }

  write(value: T): Promise<void> {
    this.#next = value
    return this.#writing(async () => {
      if (this.#next === undefined) return
      const json = JSON.stringify(this.#next)
      this.#next = undefined
      try {
        await replaceDurably(this.#path, `{"sha256":"${checksumOf(json)}","value":${json}}\n`)
        this.#hasFailed = false
      } catch (error) {
        if (!this.#hasFailed) this.#logger.warn('A file of the scrub could not be written', this.#fieldsOf(error))
        this.#hasFailed = true
      }
    })
  }

  #fieldsOf(error: unknown): { readonly file: string; readonly error: string } {
    // The message of a SyntaxError quotes the file.
    return { file: this.#path, error: error instanceof SyntaxError ? 'it is not JSON' : String(error) }
  }
}
