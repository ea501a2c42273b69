export { actorOf, peerOfActor } from './actor.js'
export { canonicalText, compareCanonical } from './canonical.js'
export {
  type DecreeChange,
  type PlacementChange,
  withDecree,
  withNodeInfo,
  withPlacement,
  withReplicaState,
  withTombstone,
} from './changes.js'
export { type ClockOrder, clockSum, compareClocks, EMPTY_CLOCK, incrementClock, joinClocks } from './clock.js'
export { comparePlacements } from './database-core.js'
export { type DatabaseHealth, databaseHealth, type ReplicaCondition, toldCondition } from './database-health.js'
export type { Digest, DigestEntry } from './digest-index.js'
export { effectiveReplicas, pendingMove, wantedReplicas } from './effective-replicas.js'
export {
  COPY_OF,
  type Erasure,
  earlierSourcesOf,
  erasedDecree,
  inheritedSources,
  sourcesOf,
  wasConfigured,
} from './erasure.js'
export { howToChange, refusalIfProtected, refusalIfReadOnly } from './guards.js'
export { mergeRecords } from './merge.js'
export {
  type Difference,
  type MergeResult,
  MetadataTable,
  type MetadataTableInit,
  type NameRange,
} from './metadata-table.js'
export { BUCKETS, bucketOf, recordHash } from './record-hash.js'
export { formerSettingValues, inheritedOrigin, LABEL_PREFIX, settingsOf, settingValuesOf } from './settings.js'
export { SortedKeys } from './sorted-keys.js'
export { compareStamped, joinStamped } from './stamped.js'
export type { KeyValueStore, StoreEntry, StoreWrite } from './store/key-value-store.js'
export { createMemoryDisk, createMemoryStore, type MemoryDisk } from './store/memory-store.js'
export { hasStoreAside, openStore, setStoreAside } from './store/open-store.js'
export { PENDING_WRITES_MAX } from './store/write-queue.js'
