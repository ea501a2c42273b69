import type { Decree } from '@dbcluster/protocol'
import { replicaFiles } from '../../internals/replica-files.js'
import { readMarkedFile } from '../../process/marked-files.js'

/** What a restore from the quarantine needs of a decree. `member.json` keeps it, because the next database of the name replaces the decree. */
interface Origin {
  readonly foreignKeys?: boolean | undefined
  readonly beganEmpty?: boolean | undefined
}

/** The fields for `member.json` of a replica that is made from files. */
export const originOf = ({ foreignKeys, byFiles, seed }: Decree): Origin => ({
  foreignKeys,
  beganEmpty: byFiles === true && seed === undefined,
})

/** A replica that has joined its cluster lacks `beganEmpty`, and before 0.6.0 both fields. */
export const readOrigin = async (directory: string): Promise<Origin> =>
  ((await readMarkedFile(replicaFiles(directory).member)) as Origin | undefined) ?? {}
