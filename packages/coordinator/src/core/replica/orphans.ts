import { finalName } from '@dbcluster/protocol'
import type { FoundReplica, HostAnswer } from '../host-questions.js'
import { disownedBy } from './disowned.js'
import { remove } from './leaving.js'
import type { Hosting } from './reconcile-context.js'
import { newReplica, vacant } from './replica.js'

type Components = Pick<Hosting, 'context' | 'replicas'>

/**
 * Handles directories of replicas that this node has no record of. It quarantines a directory only if the synced metadata marks
 * the replica as obsolete (invariant I5). It logs and keeps all other directories.
 */
export const onFound = (components: Components, { answer = [], error }: HostAnswer<'findReplicas'>): void => {
  const { context, replicas } = components
  if (error !== undefined) context.log('error', 'Could not search for orphaned replicas', { error: error.message })
  const orphans = answer.filter(({ name, member }) => {
    // The directory of a successor keeps its former name until the replica starts.
    const successor = member && replicas.get({ name: finalName(name), clusterId: member.clusterId })
    return replicas.get(name) === undefined && successor === undefined
  })
  if (orphans.length === 0) return
  context.log('warn', 'This node has directories of replicas that it has no record of', {
    databases: orphans.map(({ name }) => name).slice(0, 50),
    count: orphans.length,
  })
  for (const orphan of orphans) judge(components, orphan)
}

const judge = ({ context, replicas }: Components, { name, member }: FoundReplica): void => {
  const record = context.table.database(name)
  if (record === undefined || member === undefined)
    return context.log('warn', 'Orphaned data is kept: nothing is known about it', { database: name })
  const { clusterId, raftId } = member
  const assignment = { peerId: context.self.peerId, raftId, host: '', httpPort: 1, raftPort: 1 }
  const saved = { ...vacant(record, assignment), clusterId, spawned: true }
  const reason = disownedBy(record, saved)
  if (reason === undefined)
    return context.log('warn', 'Orphaned data is kept until its cluster has replaced it', { database: name })
  context.log('info', 'Orphaned data is set aside', { database: name, reason })
  replicas.begin(newReplica(saved), (pass) => remove(pass, reason))
}
