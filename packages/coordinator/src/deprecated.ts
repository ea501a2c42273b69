import type { StoreWrite as Write } from '@dbcluster/metadata'
import type {
  DatabaseRecord,
  DbClusterError,
  DeclineReason,
  KeyGrant,
  KeyRecord,
  MetadataRecord,
  Roster,
} from '@dbcluster/protocol'
import type { RaftPeer, RaftView, ReplicaStart as Start } from '@dbcluster/rqlite'
import type { CallerRequest, CallerRequests, EnsuredDatabase, OperatorRequest } from './core/caller-requests.js'
import type { CoordinatorCore } from './core/core.js'
import type { Memory as CoreMemory } from './core/events.js'
import type { FoundReplica as Found, RaftSeen as Seen } from './core/host-questions.js'
import type { CoordinatorComponents, EffectOf } from './shell/components.js'

/** The methods of the first release's coordinator, on top of `ask` and `onChanged`. */
export abstract class DeprecatedMethods {
  abstract ask<K extends CallerRequest['kind']>(
    request: CallerRequest & { readonly kind: K },
  ): Promise<ReturnType<CallerRequests[K]>>
  abstract onChanged(listener: (change: EffectOf<'recordChanged' | 'rosterChanged'>) => void): () => void

  /** @deprecated Use `ask({ kind: 'ensure', name })`. */
  async ensure(name: string): Promise<EnsuredDatabase> {
    const { record, created } = await this.ask({ kind: 'ensure', name })
    return { record, created }
  }

  /** @deprecated Use `ask({ kind: 'delete', name })`. */
  async remove(name: string): Promise<void> {
    await this.ask({ kind: 'delete', name })
  }

  /** @deprecated Use `ask({ kind: 'hibernate', name })`. */
  async hibernate(name: string): Promise<void> {
    await this.ask({ kind: 'hibernate', name })
  }

  /** @deprecated Use `ask(request)`. */
  async operate(request: OperatorRequest): Promise<Readonly<Record<string, unknown>>> {
    return (await this.ask(request)).details
  }

  /** @deprecated Use `ask({ kind: 'putKey', id, grant })`. */
  async putKey(id: string, grant: KeyGrant | undefined): Promise<KeyRecord> {
    return (await this.ask({ kind: 'putKey', id, grant })).key
  }

  /** @deprecated Use `onChanged`. */
  onRecordChanged(listener: (record: MetadataRecord) => void): () => void {
    return this.onChanged((change) => (change.type === 'recordChanged' ? listener(change.record) : undefined))
  }

  /** @deprecated Use `onChanged`. */
  onRosterChanged(listener: (roster: Roster) => void): () => void {
    return this.onChanged((change) => (change.type === 'rosterChanged' ? listener(change.roster) : undefined))
  }
}

/** @deprecated The coordinator finds the reason by itself, from the error that `PortSource.lease` throws. */
export const declineReasonOf = (code: string): DeclineReason => (code === 'PORTS_EXHAUSTED' ? 'no_ports' : 'disk')

/** @deprecated Use `CallerResult<'ensure'>`. */
export type AskResult =
  | { readonly ok: true; readonly record: DatabaseRecord; readonly created: boolean }
  | { readonly ok: false; readonly error: DbClusterError }

/** @deprecated Use `CoordinatorComponents['store']`. */
export type CoordinatorStore = CoordinatorComponents['store']

/** @deprecated Use the parameter of the constructor of `CoordinatorCore`. */
export type CoreInit = ConstructorParameters<typeof CoordinatorCore>[0]

/** @deprecated Use the second parameter of `CoordinatorCore.step`. */
export type StepInput = Parameters<CoordinatorCore['step']>[1]

/** @deprecated Use the result of `readMemory`. */
export type Memory = CoreMemory

/** @deprecated Use `ReplicaDirectory` of `@dbcluster/rqlite`. */
export type FoundReplica = Found

/** @deprecated Use the result of `ReplicaHost.view`. */
export type RaftSeen = Seen

/** @deprecated Use `RaftView` of `@dbcluster/rqlite`. */
export type RaftSight = RaftView

/** @deprecated Use `RaftPeer` of `@dbcluster/rqlite`. */
export type RaftVoter = RaftPeer

/** @deprecated Use `ReplicaStart` of `@dbcluster/rqlite`. */
export type ReplicaStart = Start

/** @deprecated Use `StoreWrite` of `@dbcluster/metadata`. */
export type StoreWrite = Write

/** @deprecated Events and effects have these fields themselves. */
export interface ReplicaRun {
  readonly name: string
  readonly clusterId: string
  readonly run: number
}
