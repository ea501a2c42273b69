import { compareCanonical } from '@dbcluster/metadata'
import { type DatabaseRecord, isSharedLog, type MetadataRecord, type NodeRecord } from '@dbcluster/protocol'
import type { Subject } from './backup-plan.js'
import { subjectsOf } from './subjects-of.js'
import type { WrittenSleepers } from './written-sleepers.js'

/** A change of the metadata. Without a record, the roster has changed. */
export interface MetadataChange {
  readonly type: string
  readonly record?: MetadataRecord
}

/** Notes what changes in the metadata, so that the schedule does not read all databases again and again. */
export class MetadataFollower {
  readonly #peerId: string
  readonly #all: () => readonly DatabaseRecord[]
  readonly #nowMs: () => number
  /** By name: the records that were taken last. Undefined before the first time. */
  #taken: Map<string, DatabaseRecord> | undefined
  readonly #changed = new Map<string, DatabaseRecord>()
  /** By peer id: the name and the address. The other fields of a node change with each wake. */
  readonly #nodes = new Map<string, string>()
  /** By name: when a record began to show a damaged replica. */
  readonly #damagedAtMs = new Map<string, number>()
  #written: WrittenSleepers | undefined
  /** Grows with each change that the record of the network may show. Sleeps and wakes are none. */
  revision = 0

  /** @param all the usable databases */
  constructor(peerId: string, all: () => readonly DatabaseRecord[], nowMs: () => number = Date.now) {
    this.#nowMs = nowMs
    this.#peerId = peerId
    this.#all = all
  }

  /** Also notes the deltas of sleepers, which change no record. */
  follow(written: WrittenSleepers): void {
    this.#written = written
    written.onChanged((name) => {
      const record = this.#changed.get(name) ?? this.#taken?.get(name)
      if (record !== undefined) this.#changed.set(name, record)
    })
  }

  onChange({ record }: MetadataChange): void {
    if (record?.kind === 'node') return this.#onNodeChanged(record)
    if (record?.kind === 'database' && isSharedLog(record.name)) return
    if (record?.kind !== 'database' || this.#taken === undefined) {
      this.revision += 1
      return
    }
    const before = this.#changed.get(record.name) ?? this.#taken.get(record.name)
    if (before === undefined || compareCanonical(lasting(before), lasting(record)) !== 0) this.revision += 1
    this.#changed.set(record.name, record)
    if (record.deleted) this.#damagedAtMs.delete(record.name)
    else if (damagedOf(record).some((peerId) => !damagedOf(before).includes(peerId)))
      this.#damagedAtMs.set(record.name, this.#nowMs())
  }

  /** By cluster id: the databases that changed since the last call, at first all. Undefined: this node cannot copy that one. */
  takeChanges(): ReadonlyMap<string, Subject | undefined> {
    this.#written?.update()
    const records = this.#taken === undefined ? this.#all() : [...this.#changed.values()]
    // The first call may read changes whose reports are still to come. They will look like no change.
    if (this.#taken === undefined) this.revision += 1
    this.#taken ??= new Map()
    this.#changed.clear()
    const changes = new Map<string, Subject | undefined>()
    for (const record of records) {
      const before = this.#taken.get(record.name)
      if (before !== undefined) changes.set(before.decree.clusterId, undefined)
      if (record.established && !record.deleted) this.#taken.set(record.name, record)
      else this.#taken.delete(record.name)
    }
    const usable = records.filter(({ established, deleted }) => established && !deleted)
    for (const told of subjectsOf(usable, this.#peerId)) {
      const subject = this.#written?.subjectOf(told) ?? told
      changes.set(subject.clusterId, { ...subject, damagedAtMs: this.#damagedAtMs.get(subject.database) })
    }
    return changes
  }

  #onNodeChanged({ peerId, info }: NodeRecord): void {
    const shown = `${info.value.name} ${info.value.address}`
    if (this.#nodes.get(peerId) !== shown) this.revision += 1
    this.#nodes.set(peerId, shown)
  }
}

const damagedOf = (record: DatabaseRecord | undefined): readonly string[] =>
  Object.entries(record?.replicas ?? {}).flatMap(([peerId, { value }]) => (value.damage === undefined ? [] : peerId))

/** A record without the reports of its replicas. */
const lasting = ({ replicas: _replicas, clock: _clock, ...rest }: DatabaseRecord): unknown => rest
