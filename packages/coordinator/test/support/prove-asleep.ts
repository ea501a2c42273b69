import type { StopRecord } from '@dbcluster/protocol'
import { certainStop, SleepProver, type SleepQuestion, voteOnSleep } from '../../src/index.js'
import type { LocalCluster } from './local-cluster.js'

/** What a node can prove without a wait. `waits`: a node is unsure. */
export const proveAsleep = (cluster: LocalCluster, peerId: string, name: string): StopRecord | 'none' | 'waits' => {
  const replicaAt = (at: string) => cluster.node(at).core.parts.replicas.inspect(name)
  const voteAt = (at: string) => (question: SleepQuestion) => voteOnSleep(replicaAt(at), peerId, question)
  let outcome: ReturnType<typeof proveAsleep> = 'waits'
  const due: (() => void)[] = []
  const prover = new SleepProver({
    peerId,
    certainStop: () => certainStop(replicaAt(peerId)),
    voteOnSleep: (_, question) => voteAt(peerId)(question),
    reaches: (other) => cluster.node(peerId).core.isLive(other),
    ask: (other, questions, onResponse) => due.push(() => onResponse(questions.map(voteAt(other)))),
    nowMs: () => 0,
    callAfter: (delayMs, call) => delayMs === 0 && due.push(call),
  })
  prover.prove(name, 'read', (proof) => {
    outcome = proof ?? 'none'
  })
  for (const call of due) call()
  return outcome
}
