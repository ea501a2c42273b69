import { mkdir, rm, stat } from 'node:fs/promises'
import type { AdminComponents } from '@dbcluster/admin'
import { type ImportSettings, importSettingsOf } from '@dbcluster/protocol'
import { checkFreeSpace, checkImportSize } from '@dbcluster/replica'
import type { Dialect } from '@dbcluster/sql'
import type { Source } from './source.js'
import { unpackUpload } from './unpack-upload.js'

/** What a node needs to load an uploaded file. */
export interface UploadComponents
  extends Pick<AdminComponents, 'admission' | 'copies' | 'coordinator' | 'transfersDirectory'> {
  readonly dialect: Dialect
}

/** An import's peak number of copies on disk: the loaded database, rqlited's file and a snapshot. The upload is deleted before that peak. */
const COPIES_MAX = 3

/**
 * Returns a source that receives the caller's upload and loads it into a SQLite file.
 * @throws DbClusterError `REQUEST_TOO_LARGE` or `DISK_FULL` if the announced file size (`bytes`) is too large
 */
export const fromUpload = async (
  { admission, copies, dialect, transfersDirectory }: UploadComponents,
  { database, bytes = 0, ...given }: ImportSettings & { readonly database: string; readonly bytes?: number },
): Promise<Source> => {
  checkImportSize(bytes, admission.importMaxBytes)
  await mkdir(transfersDirectory, { recursive: true, mode: 0o700 })
  await checkFreeSpace(transfersDirectory, COPIES_MAX * bytes)
  return async (to, { directory, signal, report, receive }) => {
    const from = await receive(admission.importMaxBytes)
    const mayBeBackup = await unpackUpload(from, admission.importMaxBytes, signal)
    const { size } = await stat(from)
    report({ phase: 'loading', bytes: size })
    await checkFreeSpace(directory, (COPIES_MAX - 1) * size)
    const { computedIndexes, ...found } = await copies.loadCopy(
      {
        from,
        to,
        settings: importSettingsOf(given),
        defaultTable: database,
        engine: dialect.engine(),
        mayBeBackup,
      },
      { signal, onProgress: (progress) => report({ ...progress, bytes: size }) },
    )
    await rm(from)
    return { report: { bytes: size, ...found }, computedIndexes }
  }
}
