import { damageOf, databaseHealth, effectiveReplicas, toldCondition, toldState } from '@dbcluster/metadata'
import type { DamageRepair, DatabaseRecord, LogFields } from '@dbcluster/protocol'
import type { LogTap } from '../metrics/log-tap.js'
import type { ScrubComponents, Stored } from './components.js'

/** Repairs of one answer. Each node keeps as many; the oldest is dropped. */
export const REPAIRS_MAX = 50
const FINDING_MAX_CHARS = 500

/** Damage that this node has found. */
export interface Repair extends Pick<DamageRepair, 'database' | 'finding' | 'outcome'> {
  readonly atMs: number
  readonly generation: number
  /** Whether the record has shown the damage. The log line may come first, and until then the record looks like a finished repair. */
  readonly wasShown: boolean
}

const isOpen = ({ outcome }: Repair): boolean => outcome === 'replacing' || outcome === 'kept'

/** The damage that this node has found. The log gives each finding, and the database's record its outcome. */
export class RepairList {
  /** Since the start of the node. */
  readonly found = { mended: 0, damaged: 0 }
  /** By `performance.now()`. */
  #lastFoundMs: number | undefined
  readonly #components: ScrubComponents
  readonly #file: Stored<readonly Repair[]>
  #loaded: readonly Repair[] | undefined
  #saved: Promise<void> | undefined

  constructor(components: ScrubComponents, file: Stored<readonly Repair[]>) {
    this.#components = components
    this.#file = file
  }

  /** The newest first. */
  get repairs(): readonly Repair[] {
    this.#loaded ??= this.#file.read() ?? []
    return this.#loaded
  }

  /** How long ago this node last found damage. Undefined if it has found none since its start. */
  get lastAgeMs(): number | undefined {
    return this.#lastFoundMs === undefined ? undefined : performance.now() - this.#lastFoundMs
  }

  /** Call it before the coordinator starts, because the first wake may find damage. */
  follow(tap: LogTap): void {
    tap.on('A damaged file was mended', (fields) => this.#add(fields, 'mended'))
    tap.on('A replica is damaged', (fields) => this.#add(fields, 'damaged'))
  }

  /** Catches up with the records that changed before the node began to follow them. */
  start(): void {
    for (const { database } of this.repairs) this.#refresh(database)
  }

  /** Resolves when the list is on disk. */
  async stop(): Promise<void> {
    await this.#saved
  }

  /** Call it for each changed record. */
  observe(record: DatabaseRecord): void {
    const before = this.repairs
    if (!before.some(({ database }) => database === record.name)) return
    const after = before.flatMap((repair) => {
      if (repair.database !== record.name) return repair
      const isErased = repair.generation <= (record.erasure?.generation ?? 0)
      return isErased ? [] : advanced(repair, record, this.#components.peerId)
    })
    if (before.some((repair, at) => repair !== after[at])) this.#set(after)
  }

  #add(fields: LogFields, kind: 'mended' | 'damaged'): void {
    const { coordinator, nowMs } = this.#components
    const database = String(fields.database)
    // Each scrub and each wake finds the damage of a kept replica again.
    if (kind === 'damaged' && this.repairs.some((one) => one.database === database && isOpen(one))) return
    this.found[kind] += 1
    this.#lastFoundMs = performance.now()
    const repair: Repair = {
      atMs: nowMs(),
      database,
      generation: coordinator.record(database)?.decree.generation ?? 1,
      finding: String(fields.finding).slice(0, FINDING_MAX_CHARS),
      outcome: kind === 'mended' ? kind : 'replacing',
      wasShown: false,
    }
    this.#set([repair, ...this.repairs].slice(0, REPAIRS_MAX))
    this.#refresh(database)
  }

  #refresh(database: string): void {
    const record = this.#components.coordinator.record(database)
    if (record !== undefined) this.observe(record)
  }

  #set(repairs: readonly Repair[]): void {
    this.#loaded = repairs
    this.#saved = this.#file.write(repairs)
  }
}

/** A repair as the record now shows it. @returns the same object if nothing has changed */
const advanced = (repair: Repair, record: DatabaseRecord, peerId: string): Repair => {
  if (!isOpen(repair)) return repair
  const to = (outcome: Repair['outcome']): Repair =>
    repair.outcome === outcome && repair.wasShown ? repair : { ...repair, outcome, wasShown: true }
  if (record.deleted || record.decree.generation !== repair.generation) return to('dropped')
  if (!effectiveReplicas(record).some((replica) => replica.peerId === peerId)) {
    const { replicasMissing } = databaseHealth(record, (other) => toldCondition(record, other))
    return to(replicasMissing === 0 ? 'replaced' : 'replacing')
  }
  const { status, damage } = toldState(record, peerId) ?? {}
  if (status === 'lost') return to('replacing')
  if (damage !== undefined) return to(damageOf(record)?.state === 'no_sound_copy' ? 'kept' : 'replacing')
  return repair.wasShown ? to(status === 'active' || status === 'stopped' ? 'replaced' : 'replacing') : repair
}
