import { type DatabaseRecord, isSharedLog, sharedLogName } from '@dbcluster/protocol'
import { effectiveReplicas } from './effective-replicas.js'

/** The nodes that are the voters of some databases. */
export interface VoterSet {
  readonly voters: readonly string[]
  readonly databases: number
}

/** The records of one name: that of the database, and that of its successor. */
export type RecordPair = readonly [database: DatabaseRecord | undefined, successor: DatabaseRecord | undefined]

/** Counts the databases of each set of voters, also those in creation. It has at most one entry for each database. */
export class VoterSets {
  /** By the name that the set's shared log has, or would have. */
  readonly all = new Map<string, VoterSet>()

  /** Call it for each change of a name's records. */
  replace(before: RecordPair, after: RecordPair): void {
    const [gone, come] = [votersOf(before), votersOf(after)]
    if (gone.join(';') === come.join(';')) return
    for (const voters of come) this.#count(voters, 1)
    for (const voters of gone) this.#count(voters, -1)
  }

  #count(voters: readonly string[], change: number): void {
    const name = sharedLogName(voters)
    const databases = (this.all.get(name)?.databases ?? 0) + change
    if (databases === 0) this.all.delete(name)
    else this.all.set(name, { voters, databases })
  }
}

/** The record of a successor stays when its generation is over. */
const votersOf = ([database, successor]: RecordPair): readonly (readonly string[])[] => {
  const isOpen = successor !== undefined && successor.decree.generation > (database?.decree.generation ?? 0)
  return (isOpen ? [database, successor] : [database]).flatMap((record) =>
    record === undefined || record.deleted || isSharedLog(record.name)
      ? []
      : [effectiveReplicas(record).map(({ peerId }) => peerId)],
  )
}
