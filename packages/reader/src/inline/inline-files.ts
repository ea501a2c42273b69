import { existsSync } from 'node:fs'
import { DATABASE_HEADER, JOURNAL_MODE, LruMap } from '@dbcluster/base'
import { checkWalIndex } from '../connection.js'
import { FilePages } from '../file-pages.js'
import { FirstOpens } from '../first-opens.js'
import { openFilesMax } from '../open-files-max.js'
import { ReadFailure } from '../read-failure.js'
import { isSleeping, type SleepingFile, SleepingFiles } from '../sleeping-files.js'
import type { DatabaseFile } from '../types.js'
import type { InlineConnection } from './inline-connection.js'
import { Moves } from './moves.js'

/** A file that the calling process has open. */
export interface InlineFile {
  readonly pages: FilePages
  /** Of reads that could not load the schema. */
  readonly moves: Moves
  /** The file of the last read. If the next read passes the same object, the path is not checked again. */
  file: DatabaseFile
  connection: InlineConnection | undefined
}

/** The open files of the calling process. The least recently used one is closed first. */
export class InlineFiles {
  readonly sleeping = new SleepingFiles()
  readonly #files = new LruMap<InlineFile>(openFilesMax(), { onEvict: close })
  readonly #firstOpens = new FirstOpens((path) => this.release(path))

  get count(): number {
    return this.#files.size
  }

  /** A file at its last commit. @throws ReadFailure `moved` if it is missing, or is not a file that rqlited writes; `unavailable`, `damaged` */
  get(file: DatabaseFile): InlineFile {
    const known = this.#files.get(file.path)
    if (known !== undefined && isFresh(known, file)) {
      known.file = file
      return known
    }
    this.release(file.path)
    const pages = isSleeping(file) ? this.#openVerified(file) : openPages(file)
    const opened = { pages, moves: new Moves(), file, connection: undefined }
    this.#files.set(file.path, opened)
    this.#firstOpens.onOpened(file.path)
    return opened
  }

  /** An open file, as of its last read. */
  peek(path: string): InlineFile | undefined {
    return this.#files.peek(path)
  }

  /** Whether a file is still open and in place. It is at its last commit then. */
  isStillOpen(opened: InlineFile): boolean {
    return this.#files.peek(opened.file.path) === opened && this.get({ ...opened.file }) === opened
  }

  release(path: string): void {
    const opened = this.#files.peek(path)
    this.#files.delete(path)
    if (opened !== undefined) close(opened)
  }

  forgetTexts(): void {
    for (const { connection } of this.#files.values()) connection?.forgetTexts()
  }

  /** Forgets all connections without a call of their engine, which is broken. */
  forgetConnections(): void {
    for (const opened of this.#files.values()) opened.connection = undefined
  }

  closeAll(): void {
    for (const opened of this.#files.values()) close(opened)
    this.#files.clear()
    this.sleeping.release()
  }

  #openVerified(file: SleepingFile): FilePages {
    const sums = this.sleeping.sumsOf(file)
    if (sums === undefined) throw new ReadFailure('moved', `the checksums of the pages of ${file.path} are not ready`)
    return FilePages.ofSleeper(file, sums)
  }
}

const openPages = ({ path, isImmutable }: DatabaseFile): FilePages => {
  if (existsSync(`${path}-wal`)) checkWalIndex(path)
  const pages = new FilePages(path)
  let isUsable = false
  try {
    const isWal = pages.mainHeader()[DATABASE_HEADER.journalModeAt] === JOURNAL_MODE.wal
    isUsable = (isWal || isImmutable === true) && pages.refresh() && pages.isCurrent()
  } finally {
    if (!isUsable) pages.close()
  }
  if (!isUsable) throw new ReadFailure('moved', `rqlited has replaced ${path}, or is about to`)
  return pages
}

const isFresh = ({ file, pages }: InlineFile, wanted: DatabaseFile): boolean => {
  if (file.run !== wanted.run || file.checksum !== wanted.checksum) return false
  // Pages that match the checksum are right, whichever file they come from.
  if (isSleeping(wanted)) return pages.showFrames(wanted.frames)
  return file === wanted ? wanted.isFixed === true || pages.refresh() : pages.isCurrent() && pages.refresh()
}

const close = ({ pages, connection }: InlineFile): void => {
  pages.close()
  connection?.close()
}
