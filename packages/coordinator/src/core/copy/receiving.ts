import { comparePlacements } from '@dbcluster/metadata'
import { type DatabaseRecord, type NodeMessageOf, type ReplicaAssignment, ZERO_BALLOT } from '@dbcluster/protocol'
import type { HostAnswer } from '../host-questions.js'
import { declineReason } from '../replica/decline-reason.js'
import { leave, remove } from '../replica/leaving.js'
import type { Hosting } from '../replica/reconcile-context.js'
import { keyOf, NEVER, newReplica, vacant } from '../replica/replica.js'
import { sendReady } from './holding.js'

/*
 * This node as the host of a copy. The newcomer needs no port and no place. It stays in the phase `found` until a placement lists
 * it, and then sleeps like any other replica.
 */

type Components = Pick<Hosting, 'context' | 'replicas' | 'leases'>
type Fetch = NodeMessageOf<'DATABASE_COPY_FETCH'>

/** Fetches the files of a newcomer. The sender repeats the request until it has a response. */
export const onFetch = (components: Components, from: string, message: Fetch): void => {
  const { context, replicas } = components
  const { name, clusterId, newcomer, plan } = message
  context.merge([message.record])
  const [record, before] = [context.usable(name), replicas.get(name)]
  const assignment = plan.placement.replicas.find(({ raftId }) => raftId === newcomer)
  if (record?.decree.clusterId !== clusterId || assignment === undefined) return
  if (!context.mayVote || before?.phase === 'removing') return
  if (before?.saved.assignment.raftId === newcomer)
    return replicas.update(name, (pass) => pass.saved.stopped && sendReady(pass, { from, newcomer }, 0))
  const obstacle = obstacleOf(components, record, message)
  if (obstacle !== undefined)
    return context.send(from, { type: 'DATABASE_COPY_READY', name, clusterId, newcomer, result: { obstacle } })
  if (before !== undefined) return replicas.update(name, (pass) => remove(pass, 'it is replaced by a new one'))
  begin(components, { ...message, record, from }, assignment)
}

const obstacleOf = (components: Components, record: DatabaseRecord, { newcomer, plan }: Fetch): string | undefined => {
  const { self, config } = components.context
  // A late request must not bring a replica back with its first state (I6).
  const wasHere = record.replicas[self.peerId]?.value.address?.raftId === newcomer
  const isForThisStore = newcomer.startsWith(`${self.peerId}.${self.incarnation}.`)
  if (wasHere || !isForThisStore || comparePlacements(record.placement, plan.placement) >= 0) return 'the copy is over'
  if ((components.replicas.get(record.name)?.phase ?? 'lost') !== 'lost') return 'it has a replica of the database'
  const declined = declineReason(components, { name: record.name, rqliteMajor: config.rqliteMajor })
  return declined && `it takes no replica (${declined})`
}

/** The replica is in the store before its first file, so a deletion or an erasure finds a half-made copy. */
const begin = (
  { replicas }: Components,
  { record, newcomer, plan, source, from }: Fetch & { readonly from: string },
  assignment: ReplicaAssignment,
): void => {
  const { copyTerm, recovery = 0 } = plan.placement
  // The copy must have the checksum of its source. Without one, it gets its own when it is first verified.
  const { checksum: _, ...plain } = plan.stopped
  const { checksum } = record.replicas[source]?.value ?? {}
  const stopped = checksum?.lastIndex === plain.lastIndex ? { ...plain, checksum: checksum.value } : plain
  replicas.begin({ ...newReplica(vacant(record, assignment)), phase: 'found' }, (pass) => {
    const copy = { newcomer, plan, promised: ZERO_BALLOT }
    pass.save({ role: 'copy', spawned: true, asleep: true, run: stopped.run, recovery, copy, copyTerm })
    pass.become({ copying: { step: 'waiting', untilMs: NEVER } })
    pass.emit({
      type: 'fetchCopy',
      ...keyOf(pass.replica),
      raftId: newcomer,
      decree: record.decree,
      source,
      stopped,
      recovery,
      from,
    })
  })
}

export const onFetched = ({ replicas }: Components, { question, answer, error }: HostAnswer<'fetchCopy'>): void => {
  const { raftId: newcomer, stopped, from } = question
  const replica = replicas.get(question)
  if (replica?.saved.assignment.raftId !== newcomer || replica.phase !== 'found') return
  const obstacle = error?.message ?? 'its host cannot copy replicas'
  replicas.update(question, (pass) => {
    if (answer === undefined) return leave(pass, obstacle)
    pass.save({ stopped })
    pass.become({ copying: undefined })
    pass.report({ status: 'stopped' })
  })
  // The response needs a second pass, because its record must have the report: no placement may list an unreported voter.
  replicas.update(question, (pass) => sendReady(pass, { from, newcomer }, answer === undefined ? obstacle : 0))
}
