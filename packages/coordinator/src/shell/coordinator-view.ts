import type { NameRange } from '@dbcluster/metadata'
import {
  type DatabaseRecord,
  FIRST_LEVEL,
  type KeyRecord,
  type NetworkStatus,
  type NodeRecord,
  type Roster,
  type StopRecord,
} from '@dbcluster/protocol'
import type { CoordinatorCore } from '../core/core.js'
import { type AdmissionWait, admissionWait } from '../core/network/roster/admission-wait.js'
import type { PlaceCounts } from '../core/places/places.js'
import type { OwnReplica } from '../core/replica/awake-because.js'
import { certainStop, type SleepQuestion, voteOnSleep } from '../core/replica/sleep-proofs.js'
import type { OwnSleep, StoppedFiles } from '../core/replica/sleeps.js'
import { isStopping } from './interrupted.js'

/** What a coordinator knows now. Nothing here changes its state, and a coordinator that does not run knows nothing. */
export abstract class CoordinatorView {
  protected core: CoordinatorCore | undefined

  /** A usable database: established and not deleted. */
  database(name: string): DatabaseRecord | undefined {
    const record = this.record(name)
    return record?.established === true && !record.deleted ? record : undefined
  }

  /** The record of this name, also that of a creation or a tombstone. */
  record(name: string): DatabaseRecord | undefined {
    return this.core?.table.database(name)
  }

  /** Usable databases whose internal name begins with `prefix`, sorted. */
  databases(prefix: string, range?: NameRange): readonly DatabaseRecord[] {
    return this.core?.table.usableDatabases(prefix, range) ?? []
  }

  /** The records of all names that begin with `prefix`, also creations and tombstones, sorted. */
  records(prefix: string): readonly DatabaseRecord[] {
    return this.core?.table.databases(prefix) ?? []
  }

  /** How many usable databases an app has, or all apps together. */
  countDatabases(app?: string): number {
    return this.core?.table.countUsable(app) ?? 0
  }

  ownReplica(name: string): OwnReplica {
    return this.core?.ownReplica(name) ?? { awakeBecause: undefined, leaderless: false }
  }

  /** The sleep that the files of the local replica are in, for its shared log. */
  ownSleep(name: string, files: StoppedFiles): OwnSleep | undefined {
    return this.core?.ownSleep(name, files)
  }

  /** The stop record of the local replica, if it may begin a proof of sleep. */
  certainStop(name: string): StopRecord | undefined {
    return certainStop(this.core?.parts.replicas.inspect(name))
  }

  /** The Raft id of the local replica, if it confirms that another node's replica sleeps with every write. */
  voteOnSleep(from: string, question: SleepQuestion): string | undefined {
    return voteOnSleep(this.core?.parts.replicas.inspect(question.name), from, question)
  }

  /** This node's places for awake replicas; undefined unless it runs. */
  get places(): PlaceCounts | undefined {
    return this.core?.parts.places.counts
  }

  /** The members that wait with an old disk, and those that run twice. */
  get doubtedMembers(): Readonly<Record<'old' | 'cloned', readonly string[]>> | undefined {
    return this.core?.parts.setBack.doubtedMembers
  }

  nodes(): readonly NodeRecord[] {
    return this.core?.table.nodes() ?? []
  }

  /** What is known of an API key, revoked ones included. */
  key(id: string): KeyRecord | undefined {
    return this.core?.table.key(id)
  }

  /** All API keys, sorted by id. */
  keys(): readonly KeyRecord[] {
    return this.core?.table.keys() ?? []
  }

  get roster(): Roster | undefined {
    return this.core?.roster
  }

  get admitted(): boolean {
    return this.core?.admitted ?? false
  }

  /** Whether this node is a member, and its metadata has matched that of a majority since its start. */
  get hasCaughtUp(): boolean {
    return this.admitted && this.core?.parts.sync.synced === true
  }

  /** The level of the network. This node sends and stores nothing of a higher one. */
  get level(): number {
    return this.core?.level ?? FIRST_LEVEL
  }

  /** Why this node is dormant in its network, and what its operator can do. */
  get upgradeWait(): NetworkStatus['waiting'] {
    return this.core?.parts.levels.upgradeWait
  }

  /** Why this node is not a member yet, and what its operator can do. */
  get admissionWait(): AdmissionWait {
    return this.core?.parts.membership.wait ?? admissionWait(undefined, [])
  }

  /** Why this member admits no further node now. */
  get admissionRisk(): AdmissionWait | undefined {
    return this.core?.parts.membership.admissionRisk
  }

  /** Call this before using what a level has added. @throws DbClusterError `UPGRADE_REQUIRED`, which names the nodes to upgrade */
  requireLevel(level: number, feature: string): void {
    if (this.core === undefined) throw isStopping()
    this.core.parts.levels.require(level, feature)
  }

  /** Whether a node may forward requests to this one: it is a member, and not of a release below the network's level. */
  trusts(peerId: string): boolean {
    return this.core?.isMember(peerId) === true && !this.core.refuses(peerId)
  }
}
