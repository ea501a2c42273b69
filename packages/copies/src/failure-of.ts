import { DbClusterError, type ErrorCode, isDbClusterError } from '@dbcluster/protocol'

/** What SQLite and Node.js say when the disk is full. */
const DISK_FULL = /database or disk is full|ENOSPC|EDQUOT/
/** What SQLite says of a file that is no database, or a damaged one. */
const DAMAGED = /file is not a database|malformed|file is encrypted/
/** What SQLite's defensive mode, in which an import reads its file, says of a trigger that rqlited accepts. */
const SHADOW_TRIGGER = /^malformed database schema \((.*)\) - cannot create triggers on shadow tables$/s
/** What SQLite says when it reads a row of a STRICT table that an older version has accepted. */
const WRONG_TYPE = /^cannot store \w+ value in /

/** An error of SQLite or of the file system as one of ours. */
export const failureOf = (error: unknown): DbClusterError => {
  if (isDbClusterError(error)) return error
  const message = messageOf(error)
  const make = (code: ErrorCode, text: string, hint: string): DbClusterError =>
    new DbClusterError(code, text, { hint, cause: error })
  if (DISK_FULL.test(message))
    return make('DISK_FULL', 'the disk is full', 'free some space on the node, and try again')
  const trigger = SHADOW_TRIGGER.exec(message)?.[1]
  if (trigger !== undefined)
    return make(
      'IMPORT_REFUSED',
      `the trigger ${trigger} is on a table that is named like a part of a virtual table, such as notes_content beside notes`,
      'drop the trigger in the database that the file came from, export it again, and create the trigger after the import',
    )
  if (DAMAGED.test(message)) {
    return make('FILE_INVALID', `the file is damaged: ${message}`, 'see what `PRAGMA integrity_check` says of it')
  }
  if (WRONG_TYPE.test(message))
    return make(
      'SQLITE_CONSTRAINT_DATATYPE',
      message,
      'correct or delete the rows that give this generated column such a value',
    )
  return new DbClusterError('INTERNAL', message, { cause: error })
}

/** By shape and not `instanceof`: the binding's errors may come from another realm. */
export const messageOf = (error: unknown): string =>
  typeof error === 'object' && error !== null && 'message' in error ? String(error.message) : String(error)
