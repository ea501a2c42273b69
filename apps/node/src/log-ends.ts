import type { BackupsComponents } from '@dbcluster/backup'
import type { Coordinator } from '@dbcluster/coordinator'
import type { Network } from '@dbcluster/network'
import {
  createChecker,
  decodeMessage,
  encodeMessage,
  LOG_END_LEVEL,
  LOG_END_PROTOCOL,
  LogEndAnswerSchema,
  LogEndQuestionSchema,
} from '@dbcluster/protocol'
import type { RemovedReplicas } from '@dbcluster/rqlite'

/** A restore may wait for the responses. */
const ANSWER_WITHIN_MS = 2_000

interface Parts {
  readonly coordinator: Pick<Coordinator, 'level' | 'roster' | 'trusts'>
  readonly network: Pick<Network, 'connectedPeers' | 'handle' | 'peerId' | 'request'>
  readonly removedReplicas: Pick<RemovedReplicas, 'logEndOf'>
}

/** Answers other members where the logs in this node's quarantine end. @returns a function that asks all members */
export const shareLogEnds = ({ coordinator, network, removedReplicas }: Parts): BackupsComponents['logEndsOf'] => {
  const [questions, answers] = [createChecker(LogEndQuestionSchema), createChecker(LogEndAnswerSchema)]
  const answer = async (payload: Uint8Array): Promise<Uint8Array> => {
    const end = await removedReplicas.logEndOf(questions.check(decodeMessage(payload)).clusterId)
    return encodeMessage({ ...(end && { end }) })
  }
  network.handle(LOG_END_PROTOCOL, ({ payload }) => answer(payload), { allow: (peerId) => coordinator.trusts(peerId) })
  return async (clusterId, signal) => {
    if (coordinator.level < LOG_END_LEVEL) return []
    const [question, connected] = [encodeMessage({ clusterId }), new Set(network.connectedPeers())]
    const ask = async (peerId: string) => {
      if (peerId !== network.peerId && !connected.has(peerId)) return 'silent' as const
      const response = await (peerId === network.peerId
        ? answer(question)
        : network.request(peerId, LOG_END_PROTOCOL, question, { signal, timeoutMs: ANSWER_WITHIN_MS }))
      return answers.check(decodeMessage(response)).end ?? ('none' as const)
    }
    const members = coordinator.roster?.members ?? []
    return Promise.all(members.map(({ peerId }) => ask(peerId).catch(() => 'silent' as const)))
  }
}
