import { wantedReplicas } from '@dbcluster/metadata'
import type { DatabaseRecord } from '@dbcluster/protocol'
import { chooseVoters } from '../database/placement/prefer-sets.js'
import { refusalOf } from '../database/placement/refusal.js'
import { candidates, type NetworkView, standingsOf } from '../database/placement/repair-facts.js'
import { candidateOf } from '../database/placement/spread.js'
import { NO_PORTS, usedPorts } from '../network/addresses.js'
import type { CopyChoice } from '../replica/copy-steps.js'

/** With fewer voters, those that stay are no majority. */
const VOTERS_MIN = 3

/**
 * Chooses the voter that a copy replaces, and the node that gets the copy. All other voters must be up.
 * @returns undefined if only Raft can make the change that the database needs
 */
export const chooseCopy = (view: NetworkView, record: DatabaseRecord): CopyChoice | undefined => {
  const { context } = view
  const { name } = record
  const voters = standingsOf(view, record)
  const leaver =
    voters.find(({ condition }) => condition === 'dead') ??
    voters.find(({ condition, movesTo }) => condition === 'leaving' && movesTo === undefined) ??
    voters.find(({ condition }) => condition === 'leaving')
  if (leaver === undefined || voters.length < VOTERS_MIN || voters.length !== wantedReplicas(record)) return undefined
  const participants = voters.filter((voter) => voter !== leaver || voter.condition !== 'dead')
  if (participants.some(({ condition }) => condition === 'dead' || condition === 'away')) return undefined
  if (areKnownToDiffer(record, participants)) return undefined

  const isAble = (peerId: string): boolean =>
    context.table.node(peerId)?.info.value.rqliteMajor === context.config.rqliteMajor &&
    refusalOf(context, peerId, { name, needsRoom: peerId !== leaver.peerId }) === undefined
  const able = candidates(context, { name, voters, wanted: voters.length }).filter(isAble)
  const [target] = chooseVoters(context, {
    candidates: able.map((peerId) => candidateOf(context, peerId)),
    staying: voters.filter(({ condition }) => condition === 'sound'),
  })
  const member = context.members.find(({ peerId }) => peerId === target?.peerId)
  if (target === undefined || member === undefined) return undefined
  const raftId = `${member.peerId}.${member.incarnation}.${context.freshId()}`
  // The ports of earlier replicas become free only after all voters have run. So a copy must find another port for its first start.
  const { barred } = usedPorts(context, record, { raftId, host: target.host })
  if (new Set(barred).size > (context.config.portPairs || Number.POSITIVE_INFINITY) / 2) return undefined
  return {
    leaver: leaver.raftId,
    newcomer: { peerId: member.peerId, raftId, host: target.host, ...NO_PORTS },
    participants: participants.map((voter) => voter.raftId),
  }
}

/** Whether the last comparison has found other rows on one of these nodes. A copy of that replica would outvote a sound one. */
const areKnownToDiffer = ({ replicas }: DatabaseRecord, nodes: readonly { readonly peerId: string }[]): boolean => {
  const contents = nodes.flatMap(({ peerId }) => replicas[peerId]?.value.content ?? [])
  return contents.some((a) =>
    contents.some((b) => a.madeBy === b.madeBy && a.lastIndex === b.lastIndex && a.hash !== b.hash),
  )
}
