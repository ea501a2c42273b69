import { createHash } from 'node:crypto'
import type { PerformerComponents } from '@dbcluster/coordinator'
import type { ReplicaNews } from '@dbcluster/rqlite'
import { Answer } from './answer.js'
import type { Directory } from './model/directory.js'
import { examine, type Finding } from './model/harm.js'
import type { Machine } from './model/machine.js'
import type { StartReplica } from './model/start-replica.js'

type After = (delayMs: number, run: () => void) => void
type Integrity = NonNullable<PerformerComponents['replicas']['integrity']>

const VERIFY_MS = 5
const HASH_MS = 20

/** Verifies the replicas of a simulated machine. */
export const simIntegrity = (machine: Machine, after: After): Integrity => ({
  verify: (request) =>
    new Answer((settle) =>
      // A start that was requested earlier has its turn first.
      after(0, () => {
        const found = verify(machine, request)
        after(VERIFY_MS, () => settle(found))
      }),
    ),
})

const verify = (
  machine: Machine,
  { name, stopped, takesSnapshot }: Parameters<Integrity['verify']>[0],
): Finding | undefined => {
  const [directory, server] = [machine.directory(name), machine.server(name)]
  if (directory !== undefined && server !== undefined) {
    if (takesSnapshot) directory.snapshotIndex = Math.max(directory.snapshotIndex, server.commitIndex)
    return examine(directory)
  }
  if (stopped === undefined || machine.running().includes(name)) return undefined
  const isSame = directory?.clusterId === stopped.clusterId && directory.stopRecord?.run === stopped.run
  return isSame ? examine(directory) : { damage: { kind: 'state', finding: 'its stop record is missing' } }
}

/**
 * Verifies a sleeping replica before its start. The start rebuilds the SQLite file and voids the checksums, so it hides what is left.
 * @returns the news if the host refuses the start
 */
export const checkStart = (
  machine: Machine,
  { name, decree, despiteDamage }: StartReplica,
): ReplicaNews | undefined => {
  const directory = machine.directory(name)
  if (directory?.stopRecord?.clusterId !== decree.clusterId) return undefined
  const { damage } = examine(directory)
  if (damage !== undefined && (damage.kind === 'rows' || !despiteDamage)) return { type: 'replicaDamaged', damage }
  directory.harm = undefined
  return undefined
}

/** Hashes the rows of sleeping and of awake replicas. */
export const simHashes = (machine: Machine, after: After): Pick<PerformerComponents, 'hashContent' | 'hashAt'> => ({
  hashContent: (name) =>
    new Answer((settle) => {
      const directory = machine.directory(name)
      const hash = directory && hashOf(directory, directory.log.lastIndex)
      after(HASH_MS, () => settle(hash))
    }),
  hashAt: (name, at) =>
    new Answer((settle, fail) =>
      after(HASH_MS, () => {
        const directory = machine.directory(name)
        const index = directory?.snapshotIndex ?? 0
        if (directory === undefined || index === 0) fail(new Error('it has no finished snapshot'))
        else if (index > at.index) settle({ ahead: { index, term: directory.log.termAt(index) } })
        else if (directory.log.termAt(at.index) !== at.term) fail(new Error(`its log lacks the entry ${at.index}`))
        else settle(hashOf(directory, at.index))
      }),
    ),
})

/** Two logs with the same entry are equal up to it. */
const hashOf = ({ log }: Directory, index: number): { readonly hash: string; readonly madeBy: string } => ({
  hash: createHash('sha256')
    .update(`${index} ${log.termAt(index)} ${log.flip}`)
    .digest('hex'),
  madeBy: 'simulation',
})
