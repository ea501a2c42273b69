import type { CoordinatorEffect } from '@dbcluster/coordinator'
import type { ReplicaNews } from '@dbcluster/rqlite'

export type StartReplica = Omit<Extract<CoordinatorEffect, { type: 'startReplica' }>, 'type'>

/** Hears what becomes of a replica. */
export type ReplicaListener = (news: ReplicaNews) => void
