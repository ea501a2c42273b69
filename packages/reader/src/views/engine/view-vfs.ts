import type { Pointer } from '../../wasm/sqlite-memory.js'
import type { PrivateFile } from '../pages/private-file.js'
import type { WasmSqlite } from './wasm-sqlite.js'

/** What the file system needs of the view whose statement is running. */
export interface ViewFiles {
  /** The database; or else an empty file for a journal, a sort or a temporary table. */
  open(isDatabase: boolean): PrivateFile
  /** After a failure, all reads and writes fail. That spares the rollback of a view that nobody needs any more. */
  readonly hasFailed: boolean
  /** Takes the error of a read or write. SQLite only sees an I/O error. */
  onFailure(error: unknown): void
}

const POINTER_BYTES = 4
const OK = 0

/** Replaces SQLite's file system with private files (https://sqlite.org/vfs.html). It ignores all paths. */
export const installViewVfs = (sqlite: WasmSqlite, running: () => ViewFiles): void => {
  const { capi, wasm } = sqlite.library
  const files = new Map<Pointer, PrivateFile>()
  const fileOf = (id: Pointer): PrivateFile => files.get(id) as PrivateFile
  const transfer =
    (move: (file: PrivateFile, bytes: Uint8Array, at: number) => number) =>
    (id: Pointer, address: Pointer, length: number, at: bigint): number => {
      if (running().hasFailed) return capi.SQLITE_IOERR
      try {
        return move(fileOf(id), new Uint8Array(sqlite.heap.buffer, address, length), Number(at))
      } catch (error) {
        running().onFailure(error)
        return capi.SQLITE_IOERR
      }
    }
  const answer = (address: Pointer, value: number): number => {
    if (address !== 0) sqlite.heap.writeUInt32LE(value, address)
    return OK
  }

  const io = Object.assign(new capi.sqlite3_io_methods(), { $iVersion: 1 })
  io.installMethods({
    xRead: transfer((file, bytes, at) => (file.read(bytes, at) ? OK : capi.SQLITE_IOERR_SHORT_READ)),
    xWrite: transfer((file, bytes, at) => {
      file.write(bytes, at)
      return OK
    }),
    xTruncate: (id: Pointer, bytes: bigint) => {
      fileOf(id).truncate(Number(bytes))
      return OK
    },
    xFileSize: (id: Pointer, out: Pointer) => {
      sqlite.heap.writeBigInt64LE(BigInt(fileOf(id).bytes), out)
      return OK
    },
    xClose: (id: Pointer) => {
      fileOf(id).close()
      files.delete(id)
      return OK
    },
    xCheckReservedLock: (_: Pointer, out: Pointer) => answer(out, 0),
    xDeviceCharacteristics: () => capi.SQLITE_IOCAP_POWERSAFE_OVERWRITE | capi.SQLITE_IOCAP_SAFE_APPEND,
    xFileControl: () => capi.SQLITE_NOTFOUND,
    xSectorSize: () => 512,
    xLock: () => OK,
    xUnlock: () => OK,
    xSync: () => OK,
  })

  // The default file system keeps its clock and its random numbers.
  const vfs = Object.assign(new capi.sqlite3_vfs(capi.sqlite3_vfs_find(null as never)), { $szOsFile: POINTER_BYTES })
  vfs.installMethods({
    xOpen: (...[, , id, flags, out]: readonly [Pointer, Pointer, Pointer, number, Pointer]) => {
      files.set(id, running().open((flags & capi.SQLITE_OPEN_MAIN_DB) !== 0))
      answer(id, io.pointer as Pointer)
      return answer(out, flags)
    },
    xAccess: (...[, , , out]: readonly [Pointer, Pointer, number, Pointer]) => answer(out, 0),
    xFullPathname: (...[, name, length, out]: readonly [Pointer, Pointer, number, Pointer]) => {
      wasm.cstrncpy(out, name, length)
      return OK
    },
    xDelete: () => OK,
  })
}
