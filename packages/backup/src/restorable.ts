import type { BackupInfo } from '@dbcluster/protocol'
import { setBacksOf } from '@dbcluster/protocol'
import { byGeneration, inOrder, type Standing, standingOf } from './catalog/copy-order.js'
import type { Backup } from './catalog/listing.js'

/** A copy that a database can be restored from. */
export interface Restorable {
  readonly info: BackupInfo
  /** Absent: it is in the quarantine of a node. */
  readonly stored?: Backup
}

/** Where the copies of one database are. */
export interface FoundCopies {
  /** As `Backups.list` gives them. */
  readonly stored: readonly Backup[]
  /** Replicas that nodes of this network have set aside. */
  readonly quarantined: readonly BackupInfo[]
  /** Id of this network. */
  readonly network: string | undefined
}

/** A backup as callers see it. */
export const describeBackup = ({ takenAtMs, storedBytes, generation, note }: Backup): BackupInfo => ({
  taken_at: new Date(takenAtMs).toISOString(),
  stored_bytes: storedBytes,
  generation,
  ...(note?.position && { position: note.position }),
  ...(note?.isEmpty === true && { empty: true }),
  ...(note?.isImage === true && { image: true }),
})

/**
 * The copies that a restore chooses from, the oldest state first. A replica in quarantine is among them only if it is the newest copy
 * of its generation.
 */
export const restorableFrom = ({ stored, quarantined, network }: FoundCopies): readonly Restorable[] => {
  const inStore = (backup: Backup): Restorable => ({ info: describeBackup(backup), stored: backup })
  const own: readonly (Standing & { readonly copy: Restorable })[] = [
    ...stored.filter((one) => one.network === network).map((one) => ({ ...standingOf(one), copy: inStore(one) })),
    ...quarantined.map((info) => ({ ...standingInQuarantine(info), copy: { info } })),
  ]
  const useful = byGeneration(inOrder(own)).flatMap((copies) =>
    copies.filter(({ copy }, at) => copy.stored !== undefined || at === copies.length - 1),
  )
  return [...stored.filter((one) => one.network !== network).map(inStore), ...useful.map(({ copy }) => copy)]
}

const standingInQuarantine = ({ generation, position, taken_at, quarantine }: BackupInfo): Standing => ({
  generation,
  position,
  isFinal: true,
  takenAtMs: Date.parse(taken_at),
  rank: quarantine?.rank ?? 0,
})

/** Whether both are copies of one generation of a name. A copy in quarantine names no network. */
export const isSameGeneration = (a: Restorable, b: Restorable | undefined): boolean =>
  a.info.generation === b?.info.generation &&
  (a.stored?.network ?? b.stored?.network) === (b.stored?.network ?? a.stored?.network)

/** Whether its database was deleted or replaced at its time. */
export const hasEnded = ({ stored }: Restorable): boolean => stored?.isFinal ?? true

/** How many set-backs its lineage follows. */
export const setBacksIn = ({ info }: Restorable): number => setBacksOf(info.position?.recovery)

/** Milliseconds since 1970. */
export const takenAtMs = ({ info }: Restorable): number => Date.parse(info.taken_at)
