import { hash } from 'node:crypto'
import type { StampRecord } from '@dbcluster/protocol'
import {
  type DatabaseRecord,
  finalName,
  isSharedLog,
  type KeyGrant,
  type KeyRecord,
  type MetadataRecord,
  type NodeInfo,
  type NodeRecord,
  type ReplicaState,
  recordKey,
  type SettingValue,
  type SettingValues,
  SHARED_LOG_PREFIX,
  successorName,
} from '@dbcluster/protocol'
import { peerOfActor } from './actor.js'
import { canonicalText } from './canonical.js'
import {
  type DecreeChange,
  type PlacementChange,
  withDecree,
  withNodeInfo,
  withPlacement,
  withReplicaState,
  withTombstone,
} from './changes.js'
import { type Digest, type DigestEntry, DigestIndex } from './digest-index.js'
import { type Erasure, withErasure } from './erasure.js'
import { withGrant, withoutDatabase, withRevocation } from './key-changes.js'
import { joinRecords } from './merge.js'
import { withStamp } from './schema-stamp.js'
import { withSettings, withSettingsKept } from './settings.js'
import { SortedKeys } from './sorted-keys.js'
import { type Claimant, withSyncClaim } from './sync-claim.js'
import { type RecordPair, type VoterSet, VoterSets } from './voter-sets.js'

export interface MetadataTableInit {
  /** Who writes through this table, from `actorOf`. */
  readonly actor: string
}

/** A part of a list that is sorted by name. */
export interface NameRange {
  /** It begins after this name, which need not exist. @default with the first name */
  readonly after?: string | undefined
  /** @default all */
  readonly limit?: number | undefined
}

/** What two sides owe each other. */
export interface Difference {
  /** Keys to ask for, sorted. */
  readonly want: readonly string[]
  /** Records to send, sorted by key. */
  readonly send: readonly MetadataRecord[]
}

const isUsable = (record: MetadataRecord | undefined): record is DatabaseRecord =>
  record?.kind === 'database' && record.established && !record.deleted && !isSharedLog(record.name)

/**
 * All that one node knows: in memory, synchronous, deterministic. No I/O, clock or randomness; its owner stores
 * and gossips what its methods say has changed. Records must have passed the protocol's schema.
 */
export class MetadataTable {
  readonly actor: string
  readonly #records = new Map<string, MetadataRecord>()
  readonly #keys = new SortedKeys()
  /** Usable databases of each app. */
  readonly #usable = new Map<string, number>()
  #allUsable = 0
  readonly #digests = new DigestIndex()
  #voterSets: VoterSets | undefined
  /** The usable shared logs, sorted by name. */
  sharedLogs: readonly DatabaseRecord[] = []

  constructor(init: MetadataTableInit) {
    this.actor = init.actor
  }

  /** Records held, tombstones included. */
  get size(): number {
    return this.#records.size
  }

  get(key: string): MetadataRecord | undefined {
    return this.#records.get(key)
  }

  /** A database by its internal name; tombstones too. */
  database(name: string): DatabaseRecord | undefined {
    const record = this.#records.get(`database/${name}`)
    return record?.kind === 'database' ? record : undefined
  }

  node(peerId: string): NodeRecord | undefined {
    const record = this.#records.get(`node/${peerId}`)
    return record?.kind === 'node' ? record : undefined
  }

  /** Databases whose internal name begins with `prefix`, sorted by name; tombstones too. */
  databases(prefix = ''): DatabaseRecord[] {
    return this.records(`database/${prefix}`).filter((record) => record.kind === 'database')
  }

  /** The same without tombstones, unfinished creations and shared logs. It reads no record beyond the range. */
  usableDatabases(prefix: string, { after = '', limit = Number.POSITIVE_INFINITY }: NameRange = {}): DatabaseRecord[] {
    const found: DatabaseRecord[] = []
    for (const key of this.#keys.startingWith(`database/${prefix}`, after && `database/${after}`)) {
      if (found.length >= limit) break
      const record = this.#records.get(key)
      if (isUsable(record)) found.push(record)
    }
    return found
  }

  /** How many usable databases an app has, or all apps together. It reads no record. */
  countUsable(app?: string): number {
    return app === undefined ? this.#allUsable : (this.#usable.get(app) ?? 0)
  }

  /** The sets of voters that have databases, by the name of their shared log. Only the first call reads the records. */
  voterSets(): ReadonlyMap<string, VoterSet> {
    if (this.#voterSets !== undefined) return this.#voterSets.all
    this.#voterSets = new VoterSets()
    for (const name of new Set(this.databases().map((record) => finalName(record.name))))
      this.#voterSets.replace([undefined, undefined], this.#pairOf(name))
    return this.#voterSets.all
  }

  /** Every node, sorted by peer id. */
  nodes(): NodeRecord[] {
    return this.records('node/').filter((record) => record.kind === 'node')
  }

  /** An API key by its id; revoked ones too. */
  key(id: string): KeyRecord | undefined {
    const record = this.#records.get(`key/${id}`)
    return record?.kind === 'key' ? record : undefined
  }

  /** Every API key, sorted by id; revoked ones too. */
  keys(): KeyRecord[] {
    return this.records('key/').filter((record) => record.kind === 'key')
  }

  /** Records whose key begins with `prefix`, sorted by key. */
  records(prefix = ''): MetadataRecord[] {
    return [...this.#keys.startingWith(prefix)].flatMap((key) => this.#records.get(key) ?? [])
  }

  /**
   * Takes in records from anywhere, in any order, any number of times.
   * @returns the records that this table now holds otherwise than before, each once: store them, and pass them on
   */
  merge(incoming: readonly MetadataRecord[]): readonly MetadataRecord[] {
    const changed = new Map<string, MetadataRecord>()
    for (const record of incoming) {
      const key = recordKey(record)
      const ours = this.#records.get(key)
      const joined = ours === undefined ? record : joinRecords(ours, record)
      if (joined !== ours) changed.set(key, this.#set(key, joined))
    }
    return [...changed.values()]
  }

  /** {@link withDecree}. Each `put…` returns the record it changed, `undefined` when nothing changed. */
  putDecree(change: DecreeChange): DatabaseRecord | undefined {
    return this.#replace(this.database(change.name), (record) => withDecree(record, this.actor, change))
  }

  /** {@link withTombstone}; nothing for an unknown name. */
  putTombstone(name: string, atMs?: number): DatabaseRecord | undefined {
    return this.#change(name, (record) => withTombstone(record, this.actor, atMs))
  }

  /** {@link withPlacement}; nothing for an unknown name. */
  putPlacement(name: string, change: PlacementChange): DatabaseRecord | undefined {
    return this.#change(name, (record) => withPlacement(record, this.actor, change))
  }

  /** {@link withReplicaState}, of the actor's own replica; nothing for an unknown name. */
  putReplicaState(name: string, state: ReplicaState): DatabaseRecord | undefined {
    return this.#change(name, (record) => withReplicaState(record, this.actor, state))
  }

  /** {@link withSettings}; nothing for an unknown name. */
  putSettings(name: string, change: SettingValues<SettingValue | null>): DatabaseRecord | undefined {
    return this.#change(name, (record) => withSettings(record, this.actor, change))
  }

  /** {@link withSettingsKept}; nothing for an unknown name. */
  keepSettings(name: string): DatabaseRecord | undefined {
    return this.#change(name, withSettingsKept)
  }

  /** {@link withErasure}; nothing for an unknown name. */
  putErasure(name: string, erasure: Erasure): DatabaseRecord | undefined {
    return this.#change(name, (record) => withErasure(record, this.actor, erasure))
  }

  /** {@link withStamp}; nothing for an unknown name. */
  putStamp(name: string, read: Omit<StampRecord, 'count'>): DatabaseRecord | undefined {
    return this.#change(name, (record) => withStamp(record, this.actor, read))
  }

  /** {@link withSyncClaim}; nothing for an unknown name. */
  claimSync(name: string, claimant: Claimant): DatabaseRecord | undefined {
    return this.#change(name, (record) => withSyncClaim(record, this.actor, claimant))
  }

  /** {@link withNodeInfo}, of the actor's own node. */
  putNodeInfo(info: NodeInfo): NodeRecord | undefined {
    return this.#replace(this.node(peerOfActor(this.actor)), (record) => withNodeInfo(record, this.actor, info))
  }

  /** {@link withGrant}: nothing for an id that is known. */
  putGrant(id: string, grant: KeyGrant): KeyRecord | undefined {
    return this.#replace(this.key(id), (record) => withGrant(record, this.actor, id, grant))
  }

  /** {@link withRevocation}. */
  putRevocation(id: string): KeyRecord | undefined {
    return this.#replace(this.key(id), (record) => withRevocation(record, this.actor, id))
  }

  /** {@link withoutDatabase}. */
  putWithout(id: string, database: string): KeyRecord | undefined {
    return this.#replace(this.key(id), (record) => withoutDatabase(record, this.actor, id, database))
  }

  /** Digest of each bucket: what the first message of anti-entropy carries. */
  digest(): Digest {
    return this.#digests.digest()
  }

  /** Buckets in which the other side holds something else. Empty: both hold the same, nothing more is exchanged. */
  differingBuckets(theirs: Digest): number[] {
    return this.#digests.differing(theirs)
  }

  /** What this table holds in these buckets, sorted by key. */
  entries(buckets: readonly number[]): DigestEntry[] {
    return this.#digests.entries(buckets)
  }

  /** 128 bits of SHA-256 over these records, as this table has them, and over further plain data. */
  hashWith(records: readonly MetadataRecord[], data: unknown): string {
    const hashes = records.map((record) => this.#digests.hashOf(recordKey(record)))
    return hash('sha256', canonicalText([hashes, data]), 'hex').slice(0, 32)
  }

  /** Weighs the other side's entries of these buckets against ours. A key that differs is both wanted and sent. */
  compare(buckets: readonly number[], theirs: readonly DigestEntry[]): Difference {
    const their = new Map(theirs.map(({ key, hash }) => [key, hash]))
    const want = [...their.keys()].filter((key) => this.#digests.hashOf(key) !== their.get(key)).sort()
    const missing = this.entries(buckets).filter(({ key, hash }) => their.get(key) !== hash)
    return { want, send: missing.flatMap(({ key }) => this.#records.get(key) ?? []) }
  }

  #change(name: string, change: (record: DatabaseRecord) => DatabaseRecord): DatabaseRecord | undefined {
    const record = this.database(name)
    return record === undefined ? undefined : this.#replace(record, () => change(record))
  }

  #replace<R extends MetadataRecord>(before: R | undefined, change: (before: R | undefined) => R): R | undefined {
    const after = change(before)
    if (after === before) return undefined
    this.#set(recordKey(after), after)
    return after
  }

  #pairOf(name: string): RecordPair {
    return [this.database(finalName(name)), this.database(successorName(finalName(name)))]
  }

  #set(key: string, record: MetadataRecord): MetadataRecord {
    const before = this.#records.get(key)
    if (before === undefined) this.#keys.add(key)
    const change = Number(isUsable(record)) - Number(isUsable(before))
    if (change !== 0 && record.kind === 'database') {
      const app = record.name.slice(0, record.name.indexOf('_'))
      this.#allUsable += change
      this.#usable.set(app, this.countUsable(app) + change)
    }
    const pair = record.kind === 'database' && this.#voterSets && this.#pairOf(record.name)
    this.#records.set(key, record)
    if (pair) this.#voterSets?.replace(pair, this.#pairOf(record.name))
    if (record.kind === 'database' && isSharedLog(record.name))
      this.sharedLogs = this.databases(SHARED_LOG_PREFIX).filter((log) => log.established && !log.deleted)
    this.#digests.set(key, record)
    return record
  }
}
