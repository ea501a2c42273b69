import type { DatabaseRecord, ReplicaAssignment } from '@dbcluster/protocol'
import type { HostAnswer } from '../host-questions.js'
import { hasPorts, raftAddress } from '../network/addresses.js'
import { lose } from './leaving.js'
import type { ReconcileContext } from './reconcile-context.js'
import { keyOf, NEVER, newReplica, type Replica, vacant } from './replica.js'

/*
 * The first phase of a replica of a new database. Its node writes its files, and reports it as stopped in run 0. When the decree is
 * established, the replica sleeps like any other. Until then, nothing reads or wakes it.
 */

/** The pause after the directory of a successor could not be renamed. */
const RENAME_AGAIN_MS = 1_000

/** A replica whose files do not exist yet. */
export const formingReplica = (record: DatabaseRecord, assignment: ReplicaAssignment): Replica => ({
  ...newReplica({ ...vacant(record, assignment), run: 0, asleep: true }),
  ...FORMING,
})

const FORMING = { phase: 'forming', ports: 'released', isOpen: false } as const

/** Continues after a restart of the node, or under the name of the database that the replica has replaced. */
export const resumeForming = (pass: ReconcileContext): void => {
  const error = 'its node stopped while it wrote the files'
  pass.become(FORMING)
  if (pass.saved.stopped !== undefined) return
  if (pass.record === undefined) pass.report({ status: 'failed', error })
  else lose(pass, error)
}

/** Takes the next step: writes the files, renames the directory of a successor, or ends the phase. */
export const form = (pass: ReconcileContext): boolean => {
  const { replica, saved, known, record, context } = pass
  if (replica.phase !== 'forming' || known === undefined) return false
  if (!saved.spawned) return context.mayStart && write(pass, known)
  if (record === undefined || saved.stopped === undefined) return false
  if (!saved.takesName) pass.become({ phase: 'asleep' })
  else if (context.mayStart && pass.isDue(replica.actAtMs)) {
    pass.become({ actAtMs: NEVER })
    pass.emit({ type: 'renameReplica', ...keyOf(replica) })
  } else return false
  return true
}

/** `spawned` is on disk before the first file. So a replica never writes its files twice, and a loss cannot reset it to its first state (I6). */
const write = (pass: ReconcileContext, { name, decree }: DatabaseRecord): true => {
  const { assignment } = pass.saved
  const voters = decree.replicas.map((voter) => ({ id: voter.raftId, address: raftAddress(voter) }))
  const isChecked = pass.hosting.creations.of(name)?.seeding?.request.isChecked === true
  pass.save({ spawned: true })
  pass.emit({ type: 'closeGate', name })
  pass.emit({ type: 'writeReplica', ...keyOf(pass.replica), decree, assignment, voters, isChecked })
  return true
}

export const onWritten = (pass: ReconcileContext, { answer: stopped, error }: HostAnswer<'writeReplica'>): void => {
  const { name, assignment } = pass.saved
  if (pass.replica.phase !== 'forming') return
  // The ports were needed only for the transfer of a large file.
  if (hasPorts(assignment)) pass.context.emit({ type: 'releasePorts', leaseKey: name })
  if (stopped !== undefined) {
    pass.save({ stopped })
    return pass.report({ status: 'stopped' })
  }
  const reason = error?.message.slice(-2_000) ?? 'its host gave no reason'
  pass.log('error', 'The files of a new replica could not be written', { error: reason })
  pass.report({ status: 'failed', error: reason })
}

export const onRenamed = (pass: ReconcileContext, { error }: HostAnswer<'renameReplica'>): void => {
  const { phase, failures } = pass.replica
  if (phase !== 'forming') return
  if (error !== undefined) {
    pass.log(failures === 0 ? 'warn' : 'debug', 'A replica could not be renamed', { error: error.message })
    return pass.become({ actAtMs: pass.nowMs + RENAME_AGAIN_MS, failures: failures + 1 })
  }
  const { takesName: _, ...saved } = pass.saved
  pass.become({ saved, takesName: false, failures: 0 })
  // The earlier report is in the record of the successor.
  pass.report({ status: 'stopped' })
}
