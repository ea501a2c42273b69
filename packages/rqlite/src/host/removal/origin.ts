import type { Decree } from '@dbcluster/protocol'
import { replicaFiles } from '../../internals/replica-files.js'
import { readMarkedFile } from '../../process/marked-files.js'
import { readProcessRecord } from '../../process/process-record.js'
import { beganFromEmptyFile, upgradeMember } from '../../upgrader.js'

/** What a restore from the quarantine needs of a decree. `member.json` keeps it, because the next database of the name replaces the decree. */
interface Origin {
  readonly foreignKeys?: boolean | undefined
  readonly beganEmpty?: boolean | undefined
}

/** The fields for `member.json` of a replica that is made from files: that of a new database, or a copy. */
export const originOf = (decree: Decree): Origin => ({
  foreignKeys: decree.foreignKeys,
  beganEmpty: beganFromEmptyFile(decree),
})

/** A replica that has joined its cluster lacks `beganEmpty`. */
export const readOrigin = async (directory: string): Promise<Origin> => {
  const files = replicaFiles(directory)
  const stored: Origin = (await readMarkedFile(files.member)) ?? {}
  return upgradeMember(stored, () => readProcessRecord(files))
}
