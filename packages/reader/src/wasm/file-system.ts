import { randomFillSync } from 'node:crypto'
import { OK, type Pointer } from './c-api.js'
import type { SqliteInstance } from './instance.js'

/** A file as SQLite uses it. Each method may throw, and SQLite sees an I/O error then. */
export interface SqliteFile {
  readonly bytes: number
  /** Fills `target`, with zeros beyond the end. @returns whether the file had all bytes */
  read(target: Uint8Array, at: number): boolean
  /** A file without this method is read-only. */
  write?(source: Uint8Array, at: number): void
  truncate?(bytes: number): void
  close?(): void
}

/** The source of the files that SQLite opens. */
export interface Files {
  /** The database; or else an empty file for a journal, a sort or a temporary table. @returns undefined to refuse it */
  open(isDatabase: boolean): SqliteFile | undefined
  /** After a failure, all reads and writes fail. That spares the rollback of a connection that nobody needs any more. */
  hasFailed(): boolean
  /** Takes the error of a read or write. */
  onFailure(error: unknown): void
}

/** https://sqlite.org/c3ref/constlist.html */
const [IO_ERROR, NOT_FOUND, CANNOT_OPEN, SHORT_READ] = [10, 12, 14, 522]
const [OPEN_MAIN_DATABASE, SAFE_APPEND, POWERSAFE_OVERWRITE] = [0x100, 0x200, 0x1000]
const SECTOR_BYTES = 512
/** The offsets of functions in `sqlite3_vfs`. */
const VFS = { xOpen: 24, xDelete: 28, xAccess: 32, xFullPathname: 36, xRandomness: 56 } as const

/** Changes SQLite's default file system (https://sqlite.org/vfs.html), which keeps only its clock. It ignores all paths and locks. */
export const installFileSystem = (sqlite: SqliteInstance, files: Files): void => {
  const opened = new Map<Pointer, SqliteFile>()
  const fileOf = (id: Pointer): SqliteFile => opened.get(id) as SqliteFile
  const store = (address: Pointer, value: number): number => {
    if (address !== 0) sqlite.heap.writeUInt32LE(value, address)
    return OK
  }
  const transfer = (move: (file: SqliteFile, bytes: Uint8Array, at: number) => number): Pointer =>
    sqlite.addressOf('iiij', (id: Pointer, address: Pointer, length: number, at: bigint) => {
      if (files.hasFailed()) return IO_ERROR
      try {
        return move(fileOf(id), new Uint8Array(sqlite.heap.buffer, address, length), Number(at))
      } catch (error) {
        files.onFailure(error)
        return IO_ERROR
      }
    })

  const ok = sqlite.addressOf('ii', () => OK)
  const methods = sqlite.structOf({
    iVersion: 1,
    xClose: sqlite.addressOf('i', (id: Pointer) => {
      fileOf(id).close?.()
      opened.delete(id)
      return OK
    }),
    xRead: transfer((file, bytes, at) => (file.read(bytes, at) ? OK : SHORT_READ)),
    xWrite: transfer((file, bytes, at) => {
      file.write?.(bytes, at)
      return file.write === undefined ? IO_ERROR : OK
    }),
    xTruncate: sqlite.addressOf('ij', (id: Pointer, bytes: bigint) => {
      const file = fileOf(id)
      file.truncate?.(Number(bytes))
      return file.truncate === undefined ? IO_ERROR : OK
    }),
    xSync: ok,
    xFileSize: sqlite.addressOf('ii', (id: Pointer, out: Pointer) => {
      sqlite.heap.writeBigInt64LE(BigInt(fileOf(id).bytes), out)
      return OK
    }),
    xLock: ok,
    xUnlock: ok,
    xCheckReservedLock: sqlite.addressOf('ii', (_: Pointer, out: Pointer) => store(out, 0)),
    xFileControl: sqlite.addressOf('iii', () => NOT_FOUND),
    xSectorSize: sqlite.addressOf('i', () => SECTOR_BYTES),
    xDeviceCharacteristics: sqlite.addressOf('i', () => POWERSAFE_OVERWRITE | SAFE_APPEND),
  })

  const open = (...[, , id, flags, out]: readonly [Pointer, Pointer, Pointer, number, Pointer]): number => {
    const file = files.open((flags & OPEN_MAIN_DATABASE) !== 0)
    store(id, file === undefined ? 0 : methods)
    if (file === undefined) return CANNOT_OPEN
    opened.set(id, file)
    return store(out, flags)
  }
  const exists = (...[, , , out]: readonly [Pointer, Pointer, number, Pointer]): number => store(out, 0)
  const fullPath = (...[, , , out]: readonly [Pointer, Pointer, number, Pointer]): number =>
    store(out, '/'.charCodeAt(0))
  const random = (_: Pointer, bytes: number, out: Pointer): number =>
    randomFillSync(sqlite.heap.subarray(out, out + bytes)).length
  const remove = (): number => OK
  const vfs = sqlite.c.sqlite3_vfs_find(0)
  store(vfs + VFS.xOpen, sqlite.addressOf('iiiii', open))
  store(vfs + VFS.xDelete, sqlite.addressOf('iii', remove))
  store(vfs + VFS.xAccess, sqlite.addressOf('iiii', exists))
  store(vfs + VFS.xFullPathname, sqlite.addressOf('iiii', fullPath))
  store(vfs + VFS.xRandomness, sqlite.addressOf('iii', random))
}
