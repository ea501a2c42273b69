import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { json } from 'node:stream/consumers'
import type { Problem } from '@dbcluster/protocol'
import { eventually, startTestCluster, type TestCluster, type TestNode } from '@dbcluster/testkit'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { hibernate } from '../support/asleep.js'
import { runCommand } from '../support/command.js'
import { killAll, leaderOf, makeUsers, nodeAt } from '../support/placement.js'
import { writeSoon } from '../support/rows.js'

const SECRET = 'secret-part-of-the-url'

interface Call {
  readonly text: string
  readonly status: string
  readonly problems: readonly Problem[]
  readonly sent_by: string
}

const calls: Call[] = []
const receiver = createServer((request, response) => {
  void json(request).then((body) => {
    calls.push(body as Call)
    response.end()
  })
})
let cluster: TestCluster

beforeAll(async () => {
  await once(receiver.listen(0, '127.0.0.1'), 'listening')
  const url = `http://127.0.0.1:${(receiver.address() as AddressInfo).port}/${SECRET}`
  cluster = await startTestCluster({
    // The default of a node; test clusters have a shorter one.
    sets: [`alerts.webhook_url=${url}`, 'discovery.health_check_interval=10s', 'database.hibernation_timeout=0'],
    launcher: (index) => (index < 3 ? ['env', `DBCLUSTER_NODE__NAME=db${index}`] : []),
    keys: { other: { app: 'other', scope: 'read' } },
  })
  await makeUsers(cluster)
})

afterAll(async () => {
  await cluster?.stop()
  receiver.close()
})

const nameOf = ({ index }: TestNode): string => `db${index}`
const overview = (node: TestNode) => cluster.ask(node.index, { op: 'overview' })
const status = (node: TestNode, ...args: string[]) =>
  runCommand({ directory: cluster.directory }, ['status', '--data-dir', node.dataDir, ...args])
const statusOfApp = (key = '') =>
  runCommand({ directory: cluster.directory, variables: { DBCLUSTER_API_KEY: key } }, [
    'status',
    '--url',
    cluster.gateway.url,
  ])
const callCount = (count: number) => eventually(`the webhook has ${count} calls`, () => calls.length >= count)
const described = ({ status, sent_by, problems }: Call): string =>
  `${sent_by}: ${status} ${problems.map(({ condition }) => condition).join()}`

/** The first of them calls the webhook. */
const byPeerId = () =>
  cluster.nodes.toSorted((a, b) => (a.peerId < b.peerId ? -1 : 1)) as [TestNode, TestNode, TestNode]

test('the overview and the map follow a database, and every node has each event once', async () => {
  const first = nodeAt(cluster, 0)
  const letters = async (): Promise<readonly string[]> => {
    const { nodes } = await cluster.ask(0, { op: 'replicaMap' })
    return cluster.nodes.map(({ peerId }) => nodes.find(({ peer_id }) => peer_id === peerId)?.states ?? '')
  }
  await eventually('the map shows the leader', async () => {
    const leader = await leaderOf(cluster, 0, 'users')
    expect(await letters()).toEqual([0, 1, 2].map((index) => (index === leader ? 'L' : 'a')))
    return true
  })
  await hibernate(cluster, 0, 'users')
  await eventually('the map shows it asleep', async () => (await letters()).join('') === 'sss')
  expect(await status(first)).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(/^1 database is healthy and asleep\.\n\nNAME/),
  })
  expect(cluster.rqliteds()).toEqual([])
  await writeSoon(cluster, 0, 'users', 1)
  for (const node of cluster.nodes) {
    const kinds = await eventually(`${nameOf(node)} has seen it wake`, async () => {
      const found = (await overview(node)).events.filter(({ database }) => database === 'users').map(({ kind }) => kind)
      return found[0] === 'woke' && found
    })
    expect(kinds).toEqual(['woke', 'slept', 'woke', 'created'])
  }
})

test('the webhook is called once when the calling node dies, and once when it is back', async () => {
  const [caller, next] = byPeerId()
  const name = nameOf(caller)
  await killAll(caller)
  await eventually('the overview has a problem', async () => (await overview(next)).problems.length > 0)
  const shown = await status(next, '--json')
  expect(shown.code).toBe(1)
  expect(JSON.parse(shown.stdout)).toMatchObject({
    summary: expect.stringContaining(`${name} is down; 1 database lacks a replica`),
    nodes: { total: 3, up: 2 },
    problems: [
      { condition: 'DbclusterNodeDown', node: caller.peerId, next_step: expect.stringContaining(`forget ${name}`) },
    ],
  })
  const ofOther = await statusOfApp(cluster.keys.other)
  expect(ofOther).toMatchObject({ code: 1, stdout: expect.stringContaining(`WARNING: ${name} is down.\n`) })

  await callCount(1)
  expect(calls[0]?.text).toContain(`${name} is down, so 1 database lacks a replica.`)
  await caller.start()
  await callCount(2)
  expect(calls.map(described)).toEqual([
    `${nameOf(next)}: firing DbclusterNodeDown`,
    `${name}: resolved DbclusterNodeDown`,
  ])
  expect(calls[1]?.text).toBe(`dbcluster resolved: ${name} is up again.`)
  const ofNode = (await overview(next)).events.filter(({ kind }) => kind === 'node_up' || kind === 'node_down')
  expect(ofNode.map(({ text }) => text)).toEqual([`${name} is up again`, `${name} is down`])
  expect((await overview(caller)).events.map(({ kind }) => kind)).not.toContain('created')
})

test('the last node reports the loss of the majority, and nothing is reported twice', async () => {
  const [caller, next, last] = byPeerId()
  await Promise.all([killAll(caller), killAll(next)])
  await callCount(3)
  const shown = await status(last)
  expect(shown.code).toBe(1)
  expect(shown.stdout).toContain(`CRITICAL: ${nameOf(last)} cannot reach a majority of the 3 nodes`)
  expect(shown.stdout).toContain('CRITICAL: 1 database has lost the majority of its replicas: demo_users.')
  await Promise.all([caller.start(), next.start()])
  await callCount(4)
  expect(calls.slice(2).map(described)).toEqual([
    `${nameOf(last)}: firing DbclusterMajorityLost`,
    `${nameOf(caller)}: resolved DbclusterMajorityLost`,
  ])
  for (const node of cluster.nodes) expect(node.output).not.toContain(SECRET)
})
