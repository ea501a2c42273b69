import { eventually, startTestCluster, type TestCluster } from '@dbcluster/testkit'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { hibernate } from '../support/asleep.js'
import { runCommand } from '../support/command.js'
import { failure } from '../support/errors.js'
import { filesWith } from '../support/files-with.js'
import { operatorToken } from '../support/operator.js'
import { leaderOf, makeUsers, nodeAt, placedOn, settledOn } from '../support/placement.js'
import { rowsAt, writeSoon } from '../support/rows.js'

let cluster: TestCluster
beforeAll(async () => {
  const sets = ['database.hibernation_timeout=0', 'discovery.health_check_interval=3s']
  cluster = await startTestCluster({ nodes: 4, gateway: false, sets })
  await makeUsers(cluster)
})
afterAll(() => cluster?.stop())

const operatorCredential = (): string => operatorToken(cluster)

describe('an operator', () => {
  test('empties a node of a database that sleeps', async () => {
    const [leaving = 0, other = 0, third = 0] = await placedOn(cluster, 0, 'users')
    const { peerId } = nodeAt(cluster, leaving)
    const after = [0, 1, 2, 3].filter((node) => node !== leaving)
    await settledOn(cluster, 'users', { nodes: [leaving, other, third].sort(), ask: other })
    await hibernate(cluster, other, 'users')
    const credential = operatorCredential()
    // Otherwise the copy could end before the status is read.
    const targets = cluster.nodes.filter(({ index }) => ![leaving, other, third].includes(index))
    for (const target of targets) target.signal('SIGSTOP')
    await cluster.ask(other, { op: 'drainNode', peerId, on: true }, { credential })
    const seenBy = async (who: { readonly credential?: string }) => {
      const { nodes } = await cluster.ask(other, { op: 'networkStatus' }, who)
      return nodes.find((node) => node.peer_id === peerId)
    }
    const told = await eventually('another node knows of it', async () => {
      const node = await seenBy({ credential })
      return node?.draining === true ? node : undefined
    })
    expect(told).toMatchObject({ databases: 1, leaving: [`${cluster.app}_users`] })
    expect(await seenBy({})).not.toHaveProperty('leaving')
    for (const target of targets) target.signal('SIGCONT')
    await settledOn(cluster, 'users', { nodes: after, ask: other })
    await eventually('nothing is left', async () => {
      const node = await seenBy({ credential })
      return node?.databases === 0 && node.leaving?.length === 0 && nodeAt(cluster, leaving).rqliteds().length === 0
    })
    // Its new members must outlast a sleep.
    await hibernate(cluster, other, 'users')
    await settledOn(cluster, 'users', { nodes: after, ask: other })
    expect(await rowsAt(cluster, other, 'users', 'strong')).toEqual([0])
    await cluster.ask(other, { op: 'drainNode', peerId, on: false }, { credential })
  })

  test('changes the number of replicas, empties a node and has it forgotten; an application may not', async () => {
    await cluster.ask(0, { op: 'setReplication', database: 'users', replicationFactor: 4 })
    await settledOn(cluster, 'users', { nodes: [0, 1, 2, 3], ask: 0 })
    await cluster.ask(0, { op: 'setReplication', database: 'users', replicationFactor: 3 })
    const three = await eventually('three replicas are left', async () => {
      const placed = await placedOn(cluster, 0, 'users')
      return placed.length === 3 ? placed : undefined
    })
    await settledOn(cluster, 'users', { nodes: three, ask: 0 })
    expect(await rowsAt(cluster, 0, 'users', 'strong')).toEqual([0])

    const leaving = await leaderOf(cluster, 0, 'users')
    const { peerId } = nodeAt(cluster, leaving)
    const other = three.find((node) => node !== leaving) ?? 0
    expect(await failure(cluster.ask(other, { op: 'drainNode', peerId, on: true }))).toBe('FORBIDDEN')
    const command = (...args: string[]) =>
      runCommand(cluster, ['node', ...args, '--data-dir', nodeAt(cluster, other).dataDir])
    const traces = () => filesWith(nodeAt(cluster, leaving).dataDir, 'secret_of_a_customer')
    await cluster.ask(other, {
      op: 'execute',
      database: 'users',
      statement: { sql: 'CREATE TABLE secret_of_a_customer (a)' },
    })
    expect(traces()).not.toEqual([])
    expect(await command('drain', peerId)).toMatchObject({ code: 0, stdout: expect.stringContaining('It is empty.') })
    expect(traces()).toEqual([])
    const after = [0, 1, 2, 3].filter((node) => node !== leaving)
    await settledOn(cluster, 'users', { nodes: after, ask: other })
    await writeSoon(cluster, other, 'users', 1)
    const busy = await failure(cluster.ask(other, { op: 'forgetNode', peerId }, { credential: operatorCredential() }))
    expect(busy).toBe('CONFLICT')
    await nodeAt(cluster, leaving).kill('SIGTERM')
    const forgotten = await eventually(
      'it is forgotten',
      async () => (await command('forget', peerId)).stdout || undefined,
    )
    expect(forgotten).toMatch(/is forgotten; the network has 3 nodes\nWipe its disk/)
    expect(await rowsAt(cluster, other, 'users', 'strong')).toEqual([0, 1])
  })
})
