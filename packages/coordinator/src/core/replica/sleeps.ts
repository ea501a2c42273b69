import { type DatabaseRecord, finalName, type StopRecord } from '@dbcluster/protocol'
import type { LocalReplica } from '../events.js'
import type { ReconcileContext } from './reconcile-context.js'
import { certainStop } from './sleep-proofs.js'

/* What a shared log needs to know of the coordinator. `packages/shared-log/SPEC.md` has the rules. */

/** The sleep that the files of a local replica are in. */
export interface OwnSleep {
  /** Names the cluster, its recovery, the run and the voters. */
  readonly id: string
  /** Their Raft ids, sorted. After a copy, these are the new voters. */
  readonly voters: readonly string[]
  /** The voters and the term of a copy, which the files may still lack. */
  readonly copied: LocalReplica['copied']
  /** Whether the replica may give a pledge to the writer now (S3). */
  readonly mayPledge: boolean
}

/** The stop record in the files of a replica. */
export type StoppedFiles = Pick<StopRecord, 'clusterId' | 'run'> & {
  readonly voters: readonly { readonly id: string }[]
}

/** The end of a Raft id is random. It tells the voters of one run apart. */
const ID_CHARACTERS = 8

/**
 * Names the sleep of these files; undefined if the replica will never start again. The store cannot do that alone: a replica may have
 * pledged just before a crash that kept its stop record from being stored.
 */
export const ownSleep = (pass: ReconcileContext | undefined, files: StoppedFiles): OwnSleep | undefined => {
  if (pass?.saved.clusterId !== files.clusterId) return undefined
  const { replica, saved, placed, record } = pass
  const { name, generation, recovery = 0, copied, stopped } = saved
  if (replica.phase === 'removing' || replica.phase === 'lost') return undefined
  const voters = (stopped?.run === files.run ? stopped : files).voters.map(({ id }) => id).sort()
  const suffixes = voters.map((id) => id.slice(-ID_CHARACTERS)).join('')
  const isPlaced =
    (record?.placement?.recovery ?? 0) === recovery &&
    placed.length === voters.length &&
    placed.every(({ raftId }) => voters.includes(raftId))
  const isSound = pass.own?.damage === undefined && !pass.own?.differs
  const sleeps = certainStop(pass)?.run === files.run && replica.wish === undefined && finalName(name) === name
  const id = [generation, files.clusterId, recovery, files.run, suffixes].join('/')
  return { id, voters, copied, mayPledge: sleeps && isPlaced && isSound }
}

/**
 * Whether a delta of this sleep no longer depends on its log. The database was deleted, replaced or recovered; or its voters have
 * changed after the delta, which needs a majority that has it.
 */
export const isSleepOver = (record: DatabaseRecord | undefined, sleep: string, index: number): boolean => {
  const [generation = 0, , recovery = 0] = sleep.split('/').map(Number)
  if (record === undefined || record.decree.generation < generation) return false
  if (record.decree.generation > generation || record.deleted) return true
  const { recovery: placedRecovery = 0, epoch = 0 } = record.placement ?? {}
  return placedRecovery > recovery || (placedRecovery === recovery && epoch >= index)
}

/** Whether a sleep is of this cluster and recovery. */
export const isSleepOf = (sleep: string, lineage: { readonly clusterId: string; readonly recovery: number }): boolean =>
  sleep.includes(`/${lineage.clusterId}/${lineage.recovery}/`)
