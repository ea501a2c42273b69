import type { Accepted, ReplicaState } from '@dbcluster/protocol'
import { describe, expect, test } from '@jest/globals'
import type { CoreContext } from '../src/core/context.js'
import { Creation } from '../src/core/database/creation/creation.js'
import { type Decision, decide } from '../src/core/database/creation/creation-decision.js'
import { isVoid } from '../src/core/network/consensus/proposal.js'
import { contextOf } from './support/contexts.js'
import { clusterIdOf, decreeOf, offerOf, voteOf } from './support/decrees.js'
import { rosterOf } from './support/local-cluster.js'

/** NodeA decides; the replica of every decree is on NodeA, which is live. */
const deciding = (replica?: Partial<ReplicaState>): CoreContext => {
  const context = contextOf()
  const { table } = context
  context.roster = rosterOf(['NodeA', 'NodeB', 'NodeC'])
  context.entropy = clusterIdOf(99)
  table.putDecree({ name: 'app_users', decree: decreeOf(1), established: false })
  if (replica !== undefined)
    table.putReplicaState('app_users', { clusterId: clusterIdOf(1), status: 'active', ...replica })
  return context
}

/** Somebody waits for the database, or nobody does. */
type Purpose = 'create' | 'void'

const creationOf = (
  context: CoreContext,
  votes: readonly Accepted[],
  purpose: Purpose,
  abandoned: readonly number[] = [],
): Creation => {
  const wanted = { replicationFactor: 3, foreignKeys: true }
  const callers = purpose === 'create' ? [{ askId: 'ask', untilMs: 10_000, wake: true, wanted }] : []
  const creation = new Creation(
    { context, health: { isSomebodyExpected: false, misses: () => false }, answer: () => undefined },
    'app_users',
    callers,
  )
  for (const cluster of abandoned) creation.abandoned.add(clusterIdOf(cluster))
  for (const [index, accepted] of votes.entries()) creation.round.tally.count(`Node${index}`, { accepted })
  for (const offer of ['NodeX', 'NodeY', 'NodeZ'].map(offerOf)) creation.round.tally.count(offer.peerId, { offer })
  return creation
}

/** The phase, and the cluster that is proposed in it. */
const textOf = (decision: Decision): string => {
  if (typeof decision === 'string') return decision
  const { phase, decree } = decision
  return `${phase} ${isVoid(decree) ? 'void' : Number.parseInt(decree.clusterId, 16)}`
}

describe('with the promises of a majority, a proposer', () => {
  const chosen = [voteOf(2, 1, true)]
  const reserved = [voteOf(2, 1, false)]
  const GATHERED = { status: 'stopped' } as const
  const FAILED = { status: 'failed', error: 'no luck' } as const
  const cases: readonly {
    readonly name: string
    readonly votes: readonly Accepted[]
    readonly purpose: Purpose
    readonly replica?: Partial<ReplicaState>
    readonly abandoned?: readonly number[]
    readonly decision: string
  }[] = [
    { name: 'is free where nobody voted', votes: [], purpose: 'create', decision: 'reserving 99' },
    { name: 'has nothing to close where nobody voted', votes: [], purpose: 'void', decision: 'nothing' },
    { name: 'establishes what may be chosen', votes: chosen, purpose: 'create', decision: 'establishing 1' },
    { name: 'never closes what may be chosen', votes: chosen, purpose: 'void', decision: 'establishing 1' },
    {
      name: 'establishes what may be chosen even though its replica failed since',
      votes: chosen,
      purpose: 'create',
      replica: FAILED,
      abandoned: [1],
      decision: 'establishing 1',
    },
    { name: 'goes on with what was reserved', votes: reserved, purpose: 'create', decision: 'reserving 1' },
    {
      name: 'establishes what has gathered, whatever it came for',
      votes: reserved,
      purpose: 'void',
      replica: GATHERED,
      decision: 'establishing 1',
    },
    {
      name: 'replaces a cluster whose replica failed',
      votes: reserved,
      purpose: 'create',
      replica: FAILED,
      decision: 'reserving 99',
    },
    {
      name: 'replaces a cluster that it gave up',
      votes: reserved,
      purpose: 'create',
      abandoned: [1],
      decision: 'reserving 99',
    },
    {
      name: 'closes a generation whose cluster never gathered',
      votes: reserved,
      purpose: 'void',
      decision: 'establishing void',
    },
  ]
  for (const { name, votes, purpose, replica, abandoned, decision } of cases) {
    test(name, () => {
      const context = deciding(replica)
      expect(textOf(decide(context, creationOf(context, votes, purpose, abandoned)))).toBe(decision)
    })
  }

  test('replaces a cluster with a replica on a node that is gone', () => {
    const context = deciding()
    const [vote] = reserved
    if (vote === undefined) throw new Error('there is a vote')
    const replicas = vote.decree.replicas.map((replica) => ({ ...replica, peerId: 'NodeB' }))
    const elsewhere = { ...vote, decree: { ...vote.decree, replicas } }
    expect(textOf(decide(context, creationOf(context, [elsewhere], 'create')))).toBe('reserving 99')
    context.connected.add('NodeB')
    expect(textOf(decide(context, creationOf(context, [elsewhere], 'create')))).toBe('reserving 1')
  })
})
