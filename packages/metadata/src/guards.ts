import { type DatabaseRecord, DbClusterError, splitInternalName } from '@dbcluster/protocol'
import { settingsOf } from './settings.js'

/** `DATABASE_READ_ONLY`, if the database has that setting. */
export const refusalIfReadOnly = (record: DatabaseRecord | undefined): DbClusterError | undefined => {
  if (record === undefined || !settingsOf(record).readOnly) return undefined
  const message = `the database ${splitInternalName(record.name).database} is read-only`
  const hint = `nothing was applied. ${howToChange(record.name, 'read_only=false')}`
  return new DbClusterError('DATABASE_READ_ONLY', message, { hint })
}

/** `DATABASE_PROTECTED`, if the database has that setting. */
export const refusalIfProtected = (record: DatabaseRecord | undefined): DbClusterError | undefined => {
  if (record === undefined || !settingsOf(record).protected) return undefined
  const message = `the database ${splitInternalName(record.name).database} is protected against deletion and replacement`
  return new DbClusterError('DATABASE_PROTECTED', message, { hint: howToChange(record.name, 'protected=false') })
}

/** The end of a hint. @param setting such as `read_only=false` */
export const howToChange = (name: string, setting: string): string =>
  `An admin can change that: \`dbcluster db set ${name} ${setting}\`, or POST /v1/database/settings`
