import { sep } from 'node:path'

/** With this file in its directory, rqlited 9.2 and newer keep the SQLite file of the last run. */
export const KEEP_FILE_MARK = 'clean_snapshot'

/** With this file among its snapshots, rqlited's next snapshot holds the whole database. */
export const FULL_NEEDED = 'FULL_NEEDED'

/** What rqlited keeps in its data directory. */
export interface RqliteFiles {
  readonly database: string
  readonly wal: string
  readonly walIndex: string
  readonly raftLog: string
  readonly keepFileMark: string
  /** The directory of snapshots in versions 8 and 9, then that of version 10. */
  readonly snapshots: readonly [string, string]
  /** Directories that each start creates, for features that dbcluster does not use. */
  readonly emptyFolders: readonly string[]
}

/** @param data the directory that rqlited is started with */
export const rqliteFiles = (data: string): RqliteFiles => ({
  database: `${data}${sep}db.sqlite`,
  wal: `${data}${sep}db.sqlite-wal`,
  walIndex: `${data}${sep}db.sqlite-shm`,
  raftLog: `${data}${sep}raft.db`,
  keepFileMark: `${data}${sep}${KEEP_FILE_MARK}`,
  snapshots: [`${data}${sep}rsnapshots`, `${data}${sep}wsnapshots`],
  emptyFolders: [`${data}${sep}raft`, `${data}${sep}extensions`],
})
