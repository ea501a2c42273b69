import { settingsOf } from '@dbcluster/metadata'
import { type DatabaseRecord, DbClusterError, splitInternalName } from '@dbcluster/protocol'
import type { DatabaseComponents } from './components.js'

/** The `max_size` that applies to a database on this node; 0 if it has none. */
export const sizeLimitOf = (
  { maxSizeBytes = 0 }: Pick<DatabaseComponents, 'maxSizeBytes'>,
  record: DatabaseRecord | undefined,
): number => settingsOf(record).maxSizeBytes ?? maxSizeBytes

/** @throws DbClusterError `DATABASE_READ_ONLY` */
export const checkWritable = (record: DatabaseRecord | undefined): void => {
  if (record === undefined || !settingsOf(record).readOnly) return
  throw new DbClusterError(
    'DATABASE_READ_ONLY',
    `the database ${splitInternalName(record.name).database} is read-only`,
    {
      hint: `nothing was applied. ${howToChange(record.name, 'read_only=false')}`,
    },
  )
}

/** @throws DbClusterError `DATABASE_PROTECTED` */
export const checkUnprotected = (record: DatabaseRecord): void => {
  if (!settingsOf(record).protected) return
  const { database } = splitInternalName(record.name)
  throw new DbClusterError(
    'DATABASE_PROTECTED',
    `the database ${database} is protected against deletion and replacement`,
    {
      hint: howToChange(record.name, 'protected=false'),
    },
  )
}

/** The end of a hint. @param setting such as `read_only=false` */
export const howToChange = (name: string, setting: string): string =>
  `An admin can change that: \`dbcluster db set ${name} ${setting}\`, or POST /v1/database/settings`
