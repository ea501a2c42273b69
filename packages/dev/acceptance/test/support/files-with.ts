import { readdirSync, readFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { constants, gunzipSync } from 'node:zlib'

const GZIP = Buffer.from([0x1f, 0x8b, 0x08])

/** The files below a directory that hold a text, also compressed, by their relative paths. */
export const filesWith = (directory: string, text: string): readonly string[] =>
  filesIn(directory)
    .filter((file) =>
      holds(
        unlessGone(() => readFileSync(file), Buffer.alloc(0)),
        text,
      ),
    )
    .map((file) => relative(directory, file))

const filesIn = (directory: string): readonly string[] =>
  unlessGone(() => readdirSync(directory, { withFileTypes: true }), []).flatMap((entry) => {
    const path = join(directory, entry.name)
    return entry.isDirectory() ? filesIn(path) : entry.isFile() ? [path] : []
  })

/** Backups and packs are compressed as a whole, and rqlited compresses large commands inside them and inside its log. */
const holds = (bytes: Buffer, text: string): boolean => {
  if (bytes.includes(text)) return true
  for (let at = bytes.indexOf(GZIP); at >= 0; at = bytes.indexOf(GZIP, at + 1))
    if (holds(inflate(bytes.subarray(at)), text)) return true
  return false
}

const inflate = (bytes: Buffer): Buffer => {
  try {
    return gunzipSync(bytes, { finishFlush: constants.Z_SYNC_FLUSH })
  } catch {
    return Buffer.alloc(0)
  }
}

const unlessGone = <T>(read: () => T, otherwise: T): T => {
  try {
    return read()
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return otherwise
    throw error
  }
}
