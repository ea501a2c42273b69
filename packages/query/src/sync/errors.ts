import { DbClusterError, isDbClusterError } from '@dbcluster/protocol'
import { ViewFailure } from '@dbcluster/reader'
import { fileInUse } from '@dbcluster/replica'
import type { Unloadable } from '@dbcluster/sql'

/** Errors of the system that pass, and leave the files of a log as they are. */
const SHORTAGES: ReadonlySet<string> = new Set(['EMFILE', 'ENFILE', 'ENOMEM'])

/** The node that the client has reached retries after this error, with what it then knows of the source. */
export const notSource = (): DbClusterError =>
  new DbClusterError('NOT_REPLICA', 'the log of pages has moved on during this sync', { hint: 'sync again' })

export const foreignFile = (generation: number): DbClusterError =>
  new DbClusterError(
    'CONFLICT',
    `the local file (generation ${generation}) is a replica of another database, or of a deleted one with this name`,
    { hint: 'check the URL; or delete the local file with its -wal, -shm and -info files, and open the replica again' },
  )

export const exportGone = (generation: number): DbClusterError =>
  new DbClusterError('CONFLICT', `the file of generation ${generation} is not available`, {
    hint: 'open the replica again',
  })

export const unloadable = (type: string, name: string, { call }: Unloadable): DbClusterError => {
  const what = `the ${type} ${JSON.stringify(name)}`
  return call === undefined
    ? new DbClusterError('CONFLICT', `${what} is too complex for the SQLite of an embedded replica`, {
        hint: 'give it fewer levels of parentheses or of calls such as mod(), and no call with more than 127 arguments',
      })
    : new DbClusterError('CONFLICT', `${what} calls ${call}(), which the SQLite of an embedded replica refuses there`, {
        hint: 'store the value in an ordinary column, or use a client without syncUrl',
      })
}

export const switchedOff = (): DbClusterError =>
  new DbClusterError('FORBIDDEN', 'this node serves no embedded replicas', {
    hint: 'give the address as url, without syncUrl; or set database.page_logs_max_size above 0 on the nodes',
  })

export const noMajority = (cause: unknown): DbClusterError =>
  new DbClusterError('INSUFFICIENT_NODES', 'this sync needs a majority of the nodes, which has not responded', {
    hint: 'the local file can still be read: sync again when the nodes are back',
    cause,
  })

/** The cause names the store, which a client must not see. */
export const noStore = (cause: unknown): DbClusterError =>
  new DbClusterError('BACKUP_STORE_FAILED', 'this sync needs the backup store, which the node cannot read', {
    hint: 'the local file can still be read: sync again when the store is back. `dbcluster doctor` checks it',
    cause,
  })

/** The client's error for what a log or its capture has thrown, and whether the log must end. */
export const explain = (cause: unknown): { readonly error: DbClusterError; readonly endsLog: boolean } => {
  if (isDbClusterError(cause)) return { error: cause, endsLog: false }
  // The message of a system's error has a path, so the client gets only its code.
  const { message, code = message } = cause as NodeJS.ErrnoException
  const reason = cause instanceof ViewFailure ? cause.reason : 'disk'
  if (reason === 'unsupported') return { error: unsuitable(message), endsLog: true }
  if (reason === 'size') return { error: noShare(message), endsLog: true }
  if (reason !== 'disk' || SHORTAGES.has(code)) return { error: fileInUse(code), endsLog: false }
  if (code !== 'ENOSPC') return { error: fileInUse(`its log of pages has failed: ${code}`), endsLog: true }
  const hint = 'delete files on the disk of its data_dir, or enlarge it'
  return {
    error: new DbClusterError('DISK_FULL', 'the node has no room for the log of pages', { hint }),
    endsLog: true,
  }
}

const unsuitable = (why: string): DbClusterError =>
  new DbClusterError('CONFLICT', `an embedded replica needs UTF-8 and pages of 4096 bytes, but ${why}`, {
    hint: 'export the database as SQL, and import that text in its place',
  })

const noShare = (needed: string): DbClusterError =>
  new DbClusterError(
    'QUOTA_EXCEEDED',
    `the log of pages needs ${needed}, which is all that its app has left on this node`,
    {
      hint: 'raise database.page_logs_max_size on the nodes. A log is a little larger than its database, and an app gets half of what the other apps leave',
    },
  )
