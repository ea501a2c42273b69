import { LruMap } from '@dbcluster/base'

const FIRST_OPENS_MAX = 100
/** More than any process keeps open. */
const REMEMBERED_MAX = 3_000

/**
 * Closes a file early after its first open. If it is opened again soon, it stays open. So a read of each of many databases neither
 * fills the memory, at 160 KB a file, nor displaces the files that are in use.
 */
export class FirstOpens {
  readonly #opened = new LruMap<true>(REMEMBERED_MAX)
  readonly #openedOnce: LruMap<true>

  constructor(close: (path: string) => void) {
    this.#openedOnce = new LruMap(FIRST_OPENS_MAX, { onEvict: (_, path) => close(path) })
  }

  /** May close another file. */
  onOpened(path: string): void {
    if (this.#opened.peek(path)) this.#openedOnce.delete(path)
    else this.#openedOnce.set(path, true)
    this.#opened.set(path, true)
  }
}
