import { type CoordinatorEffect, type LocalReplica, memoryOf, type RosterVote } from '@dbcluster/coordinator'
import {
  type AcceptorEntry,
  compareBallots,
  type DatabaseRecord,
  type MetadataRecord,
  type NodeMessage,
  recordKey,
  ZERO_BALLOT,
} from '@dbcluster/protocol'
import type { SimNode } from '../sim-node.js'

/** Nothing leaves a node, starts or is answered before what it says is on that node's disk. */
export const checkDurable = (node: SimNode, effect: CoordinatorEffect, fail: (message: string) => never): void => {
  const missing = missingFor(node, effect)
  if (missing !== undefined) fail(`${node.peerId} performed ${effect.type} before ${missing} was on its disk`)
}

const missingFor = (node: SimNode, effect: CoordinatorEffect): string | undefined => {
  switch (effect.type) {
    case 'send':
    case 'publish':
      return missingForMessage(node, effect.message)
    case 'writeReplica':
    case 'startReplica': {
      const replica = node.store.get(`replica/${effect.name}`) as LocalReplica | undefined
      return replica?.spawned && replica.clusterId === effect.decree.clusterId ? undefined : `replica ${effect.name}`
    }
    case 'answer':
      return effect.result.ok && 'record' in effect.result ? missingRecord(node, effect.result.record) : undefined
    default:
      return undefined
  }
}

const memoryFor = (node: SimNode, { name, generation }: { readonly name: string; readonly generation: number }) =>
  memoryOf(node.store.get(`acceptor/${name}`) as AcceptorEntry | undefined, generation)

const missingForMessage = (node: SimNode, message: NodeMessage): string | undefined => {
  switch (message.type) {
    case 'DATABASE_CREATE_RESPONSE': {
      if (!message.granted) return undefined
      const memory = memoryFor(node, message)
      const isPromised = memory !== undefined && compareBallots(memory.promised, message.ballot) >= 0
      if (!isPromised) return `the promise on ${message.name}`
      if (message.established === undefined) return undefined
      const { accepted } = memory
      const kept = accepted !== undefined && compareBallots(accepted.ballot, message.ballot) === 0
      return kept && (accepted.established || !message.established) ? undefined : `the vote on ${message.name}`
    }
    case 'DATABASE_END_VOTE': {
      const { promised = ZERO_BALLOT, accepted } = memoryFor(node, message)?.ending ?? {}
      const isKept =
        compareBallots(promised, message.state?.promised ?? ZERO_BALLOT) >= 0 &&
        compareBallots(accepted?.ballot ?? ZERO_BALLOT, message.state?.accepted?.ballot ?? ZERO_BALLOT) >= 0
      return isKept ? undefined : `the vote on the end of ${message.name}`
    }
    case 'DATABASE_DELETE_RESPONSE': {
      const entry = node.store.get(`acceptor/${message.name}`) as AcceptorEntry | undefined
      return !message.done || entry?.deleted || (entry?.generation ?? 0) > 1 ? undefined : `the end of ${message.name}`
    }
    case 'NODE_FOUNDING':
      return message.draft === undefined || node.store.has('draft') ? undefined : 'the first roster'
    case 'NODE_ROSTER_VOTE': {
      const vote = node.store.get('rosterVote') as RosterVote | undefined
      const { accepted } = message
      const isKept =
        vote?.epoch === message.epoch &&
        compareBallots(vote.promised, message.promised) >= 0 &&
        (accepted === undefined || compareBallots(vote.accepted?.ballot ?? ZERO_BALLOT, accepted.ballot) >= 0)
      return isKept ? undefined : `the vote on epoch ${message.epoch}`
    }
    case 'METADATA_UPDATE':
      return message.records.map((record) => missingRecord(node, record)).find((missing) => missing !== undefined)
    default:
      return undefined
  }
}

const missingRecord = (node: SimNode, record: MetadataRecord): string | undefined => {
  const stored = node.store.get(`record/${recordKey(record)}`) as MetadataRecord | undefined
  if (stored === undefined) return recordKey(record)
  if (record.kind !== 'database' || stored.kind !== 'database') return undefined
  return rank(stored) >= rank(record) ? undefined : recordKey(record)
}

const rank = ({ decree, deleted, established }: DatabaseRecord): number =>
  decree.generation * 4 + (deleted ? 2 : 0) + (established ? 1 : 0)
