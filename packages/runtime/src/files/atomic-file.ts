import { randomBytes } from 'node:crypto'
import { link, mkdir, rm, writeFile } from 'node:fs/promises'
import { dirname } from 'node:path'
import { replaceDurably, syncPath } from '@dbcluster/base'

/** Settings of {@link writeFileAtomic}. */
export interface AtomicFileInit {
  /** Permissions of the file. @default 0o600 */
  readonly mode?: number
}

/**
 * Writes a whole file so that a reader, or a start after a crash, sees the old content or the new, never a part. It is
 * on disk when the promise resolves. Directories are made as needed, for the owner alone.
 */
export const writeFileAtomic = async (
  file: string,
  data: string | Uint8Array,
  { mode = 0o600 }: AtomicFileInit = {},
): Promise<void> => {
  const temporary = await temporaryBeside(file)
  try {
    await replaceDurably(file, data, { mode, draft: temporary })
  } catch (error) {
    // The first error names the cause.
    await rm(temporary, { force: true }).catch(() => undefined)
    throw error
  }
}

/** The same, but only where no file is yet; false, and nothing changed, where there is one. */
export const createFileExclusive = async (file: string, data: string | Uint8Array): Promise<boolean> => {
  const temporary = await temporaryBeside(file)
  await writeFile(temporary, data, { flag: 'wx', mode: 0o600, flush: true })
  try {
    // Unlike rename, link fails where the name is taken.
    await link(temporary, file)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return false
    throw error
  } finally {
    await rm(temporary, { force: true })
  }
  await syncPath(dirname(file))
  return true
}

/** Makes the directory of a file. @returns a path in it that no other writer uses */
const temporaryBeside = async (file: string): Promise<string> => {
  await mkdir(dirname(file), { recursive: true, mode: 0o700 })
  return `${file}.${randomBytes(6).toString('hex')}.tmp`
}
