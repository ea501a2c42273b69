import {
  type DatabaseRecord,
  DbClusterError,
  type KeyRecord,
  type MetadataRecord,
  type NodeRecord,
  recordKey,
} from '@dbcluster/protocol'
import { compareCanonical } from './canonical.js'
import { joinClocks } from './clock.js'
import { compareCores, type DatabaseCore } from './database-core.js'
import { joinErasures } from './erasure.js'
import { compareGrants, joinWithout, roundOf } from './key-changes.js'
import { joinLifeEnds } from './life-end.js'
import { joinStamps } from './schema-stamp.js'
import { joinSettings } from './settings.js'
import { compareStamped } from './stamped.js'
import { joinSyncClaims } from './sync-claim.js'

/** Collects, part by part, which side was missing something. */
class Tally {
  firstLacked = false
  secondLacked = false

  /** The greater of two parts by their order; the first where they are equal. */
  max<T>(first: T, second: T, order: number): T {
    if (order < 0) this.firstLacked = true
    if (order > 0) this.secondLacked = true
    return order < 0 ? second : first
  }

  clocks(first: MetadataRecord['clock'], second: MetadataRecord['clock']): MetadataRecord['clock'] {
    const joined = joinClocks(first, second)
    if (joined !== first) this.firstLacked = true
    if (joined === first ? joinClocks(second, first) !== second : joined !== second) this.secondLacked = true
    return joined
  }

  replicas(first: DatabaseRecord['replicas'], second: DatabaseRecord['replicas']): DatabaseRecord['replicas'] {
    const joined = new Map(Object.entries(first))
    for (const [peerId, theirs] of Object.entries(second)) {
      const ours = joined.get(peerId)
      if (ours === undefined) this.firstLacked = true
      joined.set(peerId, ours === undefined ? theirs : this.max(ours, theirs, compareStamped(ours, theirs)))
    }
    if (joined.size > Object.keys(second).length) this.secondLacked = true
    return Object.fromEntries(joined)
  }

  /** @param join returns its first argument itself if the second adds nothing */
  joined<T>(first: T, second: T, join: (first: T, second: T) => T): T {
    const joined = join(first, second)
    if (joined !== first) this.firstLacked = true
    if (compareCanonical(joined, second) !== 0) this.secondLacked = true
    return joined
  }

  result<R extends MetadataRecord>(first: R, second: R, joined: () => R): R {
    return !this.firstLacked ? first : !this.secondLacked ? second : joined()
  }
}

const joinDatabases = (first: DatabaseRecord, second: DatabaseRecord): DatabaseRecord => {
  const tally = new Tally()
  const { decree, deleted, established, placement } = tally.max<DatabaseCore>(
    first,
    second,
    compareCores(first, second),
  )
  const settings = tally.joined(first.settings, second.settings, joinSettings)
  const erasure = tally.joined(first.erasure, second.erasure, joinErasures)
  const lifeEnd = tally.joined(first.lifeEnd, second.lifeEnd, joinLifeEnds)
  const schema = tally.joined(first.schema, second.schema, joinStamps)
  const sync = tally.joined(first.sync, second.sync, joinSyncClaims)
  const replicas = tally.replicas(first.replicas, second.replicas)
  const clock = tally.clocks(first.clock, second.clock)
  return tally.result(first, second, () => ({
    kind: 'database',
    name: first.name,
    decree,
    established,
    deleted,
    ...(placement === undefined ? {} : { placement }),
    ...(settings === undefined ? {} : { settings }),
    ...(erasure === undefined ? {} : { erasure }),
    ...(lifeEnd === undefined ? {} : { lifeEnd }),
    ...(schema === undefined ? {} : { schema }),
    ...(sync === undefined ? {} : { sync }),
    replicas,
    clock,
  }))
}

const joinNodes = (first: NodeRecord, second: NodeRecord): NodeRecord => {
  const tally = new Tally()
  const info = tally.max(first.info, second.info, compareStamped(first.info, second.info))
  const clock = tally.clocks(first.clock, second.clock)
  return tally.result(first, second, () => ({ kind: 'node', peerId: first.peerId, info, clock }))
}

/** A revocation is never undone: the record that has it wins, whatever grant comes with it. A later round is another key. */
const joinKeys = (first: KeyRecord, second: KeyRecord): KeyRecord => {
  const tally = new Tally()
  const rounds = roundOf(first.grant) - roundOf(second.grant)
  const later = tally.max(first, second, rounds)
  const [a, b] = rounds === 0 ? [first, second] : [later, later]
  const grant = tally.max(a.grant, b.grant, compareGrants(a.grant, b.grant))
  const revoked = tally.max(a.revoked, b.revoked, Number(a.revoked) - Number(b.revoked))
  const without = tally.joined(a.without, b.without, joinWithout)
  const clock = tally.clocks(first.clock, second.clock)
  return tally.result(first, second, () => ({
    kind: 'key',
    id: first.id,
    ...(grant === undefined ? {} : { grant }),
    revoked,
    ...(without === undefined ? {} : { without }),
    clock,
  }))
}

/**
 * The join of two records of one key: commutative, associative, idempotent, for any input whatever. No wall clock
 * decides anything.
 * @returns the first one itself when it lacked nothing, else the second one itself when that lacked nothing
 * @throws DbClusterError `INTERNAL` when the keys differ
 */
export const joinRecords = (first: MetadataRecord, second: MetadataRecord): MetadataRecord => {
  if (first === second) return first
  const sameKey = recordKey(first) === recordKey(second)
  if (sameKey && first.kind === 'database' && second.kind === 'database') return joinDatabases(first, second)
  if (sameKey && first.kind === 'node' && second.kind === 'node') return joinNodes(first, second)
  if (sameKey && first.kind === 'key' && second.kind === 'key') return joinKeys(first, second)
  throw new DbClusterError('INTERNAL', `records of ${recordKey(first)} and ${recordKey(second)} cannot be merged`)
}
