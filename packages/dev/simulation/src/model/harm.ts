import type { StopRecord } from '@dbcluster/protocol'
import type { Directory } from './directory.js'

/** What a host reports after it has read the files of a replica. */
export interface Finding {
  readonly checksum?: number
  readonly damage?: { readonly kind: 'state' | 'twins' | 'rows'; readonly finding: string }
  readonly mended?: string
}

/** Whether a bit has flipped in the replica, even if only a comparison can show that. */
export const isDamaged = ({ harm, log }: Directory): boolean => harm !== undefined || log.flip !== 0

/** Whether a node has lost its replica for this reason because of damage. */
export const isGivenUp = (reason: string | undefined): boolean => reason?.startsWith('it is damaged') === true

/** The record with the checksum of the replica's twins. It gets none if they differ. */
export const withChecksum = ({ checksum: _, ...record }: StopRecord, { harm, log, slack }: Directory): StopRecord =>
  harm?.place === 'twin' ? record : { ...record, checksum: record.lastIndex + 1e4 * log.flip + 1e7 * slack }

/** Verifies a replica, asleep or awake. It mends a twin if a checksum shows which one is wrong. */
export const examine = (directory: Directory): Finding => {
  const { harm, stopRecord } = directory
  const checksum = stopRecord?.checksum
  if (harm === undefined) return checksum === undefined ? {} : { checksum }
  if (checksum === undefined) return { damage: { kind: 'twins', finding: 'its twins differ' } }
  if (harm.place !== 'twin')
    return { damage: { kind: harm.place, finding: `a checksum of its ${harm.place} is wrong` } }
  directory.harm = undefined
  return { checksum, mended: 'a twin did not match its checksum' }
}
