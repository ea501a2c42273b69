import type { Backups } from '@dbcluster/backup'
import type { Eraser } from '@dbcluster/query'
import { keepQuarantinePurged } from '@dbcluster/rqlite'

interface Parts {
  readonly backups: Backups | undefined
  readonly restoreTests: { start(): unknown; stop(): unknown } | undefined
  readonly eraser: Eraser
  readonly dataDir: string
  readonly purging: Parameters<typeof keepQuarantinePurged>[1]
}

/** Starts the work that stores and deletes in the background. @returns what stops it */
export const startUpkeep = async (parts: Parts): Promise<() => Promise<void>> => {
  const { backups, restoreTests, eraser, dataDir, purging } = parts
  await backups?.start()
  await restoreTests?.start()
  eraser.start()
  const stopPurging = keepQuarantinePurged(dataDir, purging)
  return async () => {
    stopPurging()
    await Promise.all([eraser.stop(), restoreTests?.stop()])
    await backups?.stop()
  }
}
