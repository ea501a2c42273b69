import { Part } from '../../context.js'

/** Messages of a process that has ended can arrive for a moment after those of its successor. */
const OVERLAP_MIN_MS = 5_000
/** A clone counts as gone when it has been silent for this long, and for two rounds of anti-entropy. */
const SILENT_MIN_MS = 30_000
/** So many processes of one node are remembered. */
const PROCESSES_MAX = 4

/** When this node first and last heard from a process. */
interface Heard {
  readonly firstMs: number
  readonly lastMs: number
}

/** Finds members whose identity two processes use at the same time: a copy of a machine runs beside its original. */
export class Clones extends Part {
  /** By peer id, and then by process. The process that was heard last comes last. */
  readonly #heard = new Map<string, Map<string, Heard>>()

  /** The members that have a clone now. */
  get peerIds(): readonly string[] {
    return this.context.members.map(({ peerId }) => peerId).filter((peerId) => this.#hasClone(peerId))
  }

  /** A member has sent the random id of its process. */
  onHeard(peerId: string, process: string): void {
    const { nowMs } = this.context
    const hadClone = this.#hasClone(peerId)
    const known = this.#heard.get(peerId) ?? new Map<string, Heard>()
    const others = [...known].filter(([id]) => id !== process).slice(1 - PROCESSES_MAX)
    const heard = { firstMs: known.get(process)?.firstMs ?? nowMs, lastMs: nowMs }
    this.#heard.set(peerId, new Map([...others, [process, heard]]))
    if (hadClone || !this.#hasClone(peerId)) return
    this.context.log('error', 'Two machines run as the same node', {
      node: this.context.labelOf(peerId),
      advice: 'stop the copy, and wipe its node.data_dir. Add machines with `dbcluster invite`',
    })
  }

  #hasClone(peerId: string): boolean {
    const { nowMs, members, config } = this.context
    const [one, other] = [...(this.#heard.get(peerId)?.values() ?? [])].slice(-2)
    if (one === undefined || other === undefined) return false
    const silentMaxMs = Math.max(SILENT_MIN_MS, 2 * members.length * config.antiEntropyMs)
    return one.lastMs - Math.max(one.firstMs, other.firstMs) >= OVERLAP_MIN_MS && nowMs - one.lastMs < silentMaxMs
  }
}
