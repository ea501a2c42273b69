import type { CopyPosition } from '@dbcluster/protocol'
import { SET_BACK_STEP, setBacksOf } from '@dbcluster/protocol'
import type { Marks } from '../store/marks.js'
import { type BackupName, folderOf } from './backup-name.js'

/** Says that the disks of a database were set back. All that the store had of its name until then is abandoned. It stays for ever. */
export interface SetBackMark extends Pick<BackupName, 'network' | 'database'> {
  /** The generation that went on. The mark applies to this one and to all later ones. */
  readonly generation: number
  /** How often the name has been set back, with this time. */
  readonly count: number
  /** Whether that generation was created after the set-back. An abandoned one with the same number was then another database. */
  readonly isNewCluster: boolean
}

/** A generation of a name. */
type Generation = Pick<SetBackMark, 'database' | 'generation'>

/** `databases/NETWORK/myapp_users/g1-s1.setback`. It has no time, so nodes that find the same set-back write the same mark. */
const SET_BACK = /^databases\/([^/]+)\/([^/]+)\/g([1-9]\d*)-s([1-9]\d*)(-new)?\.setback$/

const keyOf = (mark: SetBackMark): string =>
  `${folderOf(mark)}/g${mark.generation}-s${mark.count}${mark.isNewCluster ? '-new' : ''}.setback`

/** The mark that has this key; undefined for anything else. */
export const parseSetBackKey = (key: string): SetBackMark | undefined => {
  const [, network, database, generation, count, isNew] = SET_BACK.exec(key) ?? []
  if (network === undefined || database === undefined) return undefined
  return { network, database, generation: Number(generation), count: Number(count), isNewCluster: isNew !== undefined }
}

/** The marks of set-backs that a node has seen in listings and reports. */
export class SetBackMarks {
  readonly #marks: Marks
  /** By database, and then by key. Few names ever have one. */
  readonly #known = new Map<string, Map<string, SetBackMark>>()

  constructor(marks: Marks) {
    this.#marks = marks
  }

  /** Takes the marks of a listing, except those that belong elsewhere. @throws DbClusterError `BACKUP_STORE_FAILED` */
  async learn(listed: readonly SetBackMark[], signal: AbortSignal): Promise<void> {
    if (listed.length > 0) for (const mark of await this.#marks.genuine(listed, keyOf, signal)) this.add(mark)
  }

  /** Remembers a mark that the store has. */
  add(mark: SetBackMark): void {
    const known = this.#known.get(mark.database) ?? new Map<string, SetBackMark>()
    this.#known.set(mark.database, known.set(keyOf(mark), mark))
  }

  /** Writes the next mark of a name. @throws DbClusterError `BACKUP_STORE_FAILED` */
  async write(about: Omit<SetBackMark, 'count'>, signal: AbortSignal): Promise<void> {
    const mark = { ...about, count: this.countOf({ ...about, generation: Number.POSITIVE_INFINITY }) + 1 }
    await this.#marks.write(keyOf(mark), signal)
    this.add(mark)
  }

  /** The number of the last set-back that applies to a generation; 0 without one. */
  countOf({ database, generation }: Generation): number {
    return Math.max(0, ...this.#of(database).flatMap((mark) => (mark.generation <= generation ? mark.count : [])))
  }

  /** The `recovery` under which the store has a replica's log. @param recovery that of the replica */
  storedRecovery(of: Generation, recovery: number): number {
    return this.countOf(of) * SET_BACK_STEP + recovery
  }

  /** The position in the store of what a replica has. */
  storedPosition(of: Generation, position: CopyPosition): CopyPosition {
    return { ...position, recovery: this.storedRecovery(of, position.recovery) }
  }

  /** Whether a copy is of a generation that only the abandoned disks had. Its number may now belong to another owner's database. */
  isOrphan({ database, generation }: Generation, recovery: number): boolean {
    const isLost = (mark: SetBackMark): boolean => generation >= mark.generation + (mark.isNewCluster ? 0 : 1)
    return this.#of(database).some((mark) => mark.count > setBacksOf(recovery) && isLost(mark))
  }

  #of(database: string): readonly SetBackMark[] {
    return [...(this.#known.get(database)?.values() ?? [])]
  }
}
