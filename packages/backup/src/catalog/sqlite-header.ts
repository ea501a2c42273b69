import { open } from 'node:fs/promises'
import { DATABASE_HEADER, readFrame, readWal, unlessMissing } from '@dbcluster/base'

/** A log with more frames is not searched to its end. It counts as one with a table. */
const FRAMES_MAX = 10_000

/** The schema cookie of a SQLite file, which `PRAGMA schema_version` shows. It is 0 until the first table is created. */
export const schemaVersionOf = async (file: string): Promise<number> => {
  const handle = await open(file)
  try {
    return (await handle.read(Buffer.alloc(4), 0, 4, DATABASE_HEADER.schemaVersionAt)).buffer.readUInt32BE()
  } finally {
    await handle.close()
  }
}

/** Whether a database that nobody writes has ever had a table, in its file or in the write-ahead log beside it. */
export const hasHadTable = async (file: string): Promise<boolean> => {
  if ((await schemaVersionOf(file)) > 0) return true
  const log = await unlessMissing(open(`${file}-wal`))
  if (log === undefined) return false
  try {
    const wal = readWal(log.fd)
    for (let frame = 0; frame < FRAMES_MAX; frame += 1) {
      // A database without tables has only page 1.
      const page = readFrame(wal, frame)?.page ?? 0
      if (page !== 1) return page > 1
    }
    return true
  } finally {
    await log.close()
  }
}
