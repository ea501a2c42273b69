import type { LogEntry, LogRead, SettingValues } from '@dbcluster/protocol'

/** What a database holds after a write. A write that is lost, repeated or out of order gives another number. */
export const applyWrite = (content: number, { command }: Pick<LogEntry, 'command'>): number =>
  (Math.imul(content, 31) + Buffer.from(command).readUInt32BE()) >>> 0 || 1

/** One generation of a database on three nodes: a committed log, and how much of it each replica has. */
export class RaftDatabase {
  readonly name: string
  readonly generation: number
  readonly clusterId: string
  recovery = 0
  /** The first two entries of a log are no writes. */
  lastIndex = 2
  leader = 0
  run = 1
  isAsleep = false
  settings: SettingValues | undefined
  /** What the file held that it began from. */
  seed = 0
  /** Whether it began from a snapshot of an empty file. */
  beganEmpty = false
  endedAtMs: number | undefined
  /** By node. */
  readonly replicas = [0, 1, 2].map(() => ({ firstIndex: 1, applied: 2, hasUnheldCut: false }))
  readonly writes: LogEntry[] = []

  /** @param suffix sets the cluster apart from an abandoned one of the same generation */
  constructor(name: string, generation: number, suffix = '') {
    this.name = name
    this.generation = generation
    this.clusterId = `${name.replaceAll('_', '')}x${generation}${suffix}`
  }

  /** Makes it a database that was created by files: it sleeps in run 0, with a snapshot at index 1 and no log. */
  beginFrom(seed: number): void {
    Object.assign(this, { seed, beganEmpty: seed === 0, lastIndex: 1, run: 0, isAsleep: true })
    for (const replica of this.replicas) Object.assign(replica, { firstIndex: 2, applied: 1 })
  }

  /** What a copy of the disks has of it. */
  clone(): RaftDatabase {
    return Object.assign(new RaftDatabase(this.name, this.generation), this, {
      replicas: this.replicas.map((replica) => ({ ...replica })),
      writes: [...this.writes],
    })
  }

  /** 0: it has never had a table. */
  contentAt(index = this.lastIndex): number {
    return this.writes.filter((write) => write.index <= index).reduce(applyWrite, this.seed)
  }

  replicaOn(node: number): RaftDatabase['replicas'][number] {
    return this.replicas[node] as RaftDatabase['replicas'][number]
  }

  read(node: number, { afterIndex, maxBytes }: { readonly afterIndex: number; readonly maxBytes: number }): LogRead {
    const { firstIndex, applied, hasUnheldCut } = this.replicaOn(node)
    const all = this.writes.filter(({ index }) => index > afterIndex && index >= firstIndex && index <= applied)
    let bytes = 0
    const entries = all.filter(({ command }, at) => {
      bytes += command.length
      return at === 0 || bytes <= maxBytes
    })
    const isComplete = entries.length === all.length
    return {
      firstIndex,
      hasUnheldCut,
      entries,
      isComplete,
      throughIndex: isComplete ? applied : (entries.at(-1)?.index ?? 0),
    }
  }
}
