import { join } from 'node:path'

/** With this file in its directory, rqlited 9.2 and newer keep the SQLite file of the last run. */
export const KEEP_FILE_MARK = 'clean_snapshot'

/** With this file among its snapshots, rqlited's next snapshot holds the whole database. */
export const FULL_NEEDED = 'FULL_NEEDED'

/** What rqlited keeps in its data directory. */
export interface RqliteFiles {
  readonly database: string
  readonly wal: string
  readonly raftLog: string
  readonly keepFileMark: string
  /** The directory of snapshots in versions 8 and 9, then that of version 10. */
  readonly snapshots: readonly [string, string]
}

/** @param data the directory that rqlited is started with */
export const rqliteFiles = (data: string): RqliteFiles => ({
  database: join(data, 'db.sqlite'),
  wal: join(data, 'db.sqlite-wal'),
  raftLog: join(data, 'raft.db'),
  keepFileMark: join(data, KEEP_FILE_MARK),
  snapshots: [join(data, 'rsnapshots'), join(data, 'wsnapshots')],
})
