import { statSync } from 'node:fs'

/** Every page size of SQLite is a multiple of this. */
const PAGE_MIN_BYTES = 512

/**
 * The only check of a sleeper that can get no checksum, because an earlier release has stopped it with writes after its snapshot.
 * SQLite would take an empty file for a database without tables, and fill a partial page with zeros.
 */
export const mayBeReadWithoutChecksum = (path: string): boolean => {
  try {
    const { size } = statSync(path)
    return size > 0 && size % PAGE_MIN_BYTES === 0
  } catch {
    return false
  }
}
