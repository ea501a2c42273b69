import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import type { DatabaseRecord, RequestedScrub, ScrubStatus } from '@dbcluster/protocol'
import { afterEach, beforeEach, expect, test } from '@jest/globals'
import { Census } from '../../src/census.js'
import type { Change } from '../../src/health/components.js'
import { LogTap } from '../../src/metrics/log-tap.js'
import { type ScrubPart, watchScrub } from '../../src/node/scrub.js'
import { Reports } from '../../src/reports.js'
import { REPAIRS_MAX } from '../../src/scrub/repair-list.js'
import { ASLEEP, database, keyOf, nodeRecord, OPERATOR } from '../health/fake-network.js'
import { FakeCoordinator, SILENT, withStates } from './fake-node.js'

const MEMBERS = ['a', 'b', 'c']
const USERS = database('x_users', ASLEEP)
const AS_OPERATOR = { principal: OPERATOR }

interface Node {
  readonly part: ScrubPart
  readonly coordinator: FakeCoordinator
  readonly reports: Reports
  readonly log: typeof SILENT
  tell(record: DatabaseRecord): void
}

let root: string
let records: Map<string, DatabaseRecord>
const nodes = new Map<string, Node>()
const node = (peerId: string): Node => nodes.get(peerId) as Node

const boot = (peerId: string): void => {
  const [census, logTap, dataDir] = [new Census(), new LogTap(), join(root, peerId)]
  const listeners: ((change: Change) => void)[] = []
  const coordinator = Object.assign(new FakeCoordinator([...records.values()]), {
    roster: { networkId: '0', epoch: 1, members: MEMBERS.map((id) => ({ peerId: id, incarnation: '0' })) },
    nodes: () => MEMBERS.map((id) => nodeRecord(id)),
    onChanged: (listener: (change: Change) => void) => {
      listeners.push(listener)
      return () => undefined
    },
  })
  const network = {
    peerId,
    connectedPeers: () => [...nodes.keys()],
    health: () => ({ state: 'healthy' as const }),
    request: (other: string, _: string, payload: Uint8Array) => node(other).reports.handle({ payload }),
  }
  const reports = new Reports({ coordinator, network })
  const config = { node: { dataDir }, database: { scrubIntervalMs: 604_800_000 } }
  mkdirSync(dataDir, { recursive: true })
  for (const record of records.values()) census.observe(record)
  const part = watchScrub(
    { config, coordinator, network, reports, logTap, clock: { skewMs: 0, nowMs: () => Date.now() }, logger: SILENT },
    census,
  )
  const tell = (record: DatabaseRecord): void => {
    coordinator.put(record)
    census.observe(record)
    for (const listener of listeners) listener({ type: 'recordChanged', record })
  }
  nodes.set(peerId, { part, coordinator, reports, log: logTap.wrap(SILENT), tell })
  part.start()
}

const stop = async (peerId: string): Promise<void> => {
  await node(peerId).part.stop()
  nodes.delete(peerId)
}
const change = (record: DatabaseRecord): void => {
  records.set(record.name, record)
  for (const { tell } of nodes.values()) tell(record)
}
const status = (): Promise<ScrubStatus> => node('a').part.answers.scrubStatus({ op: 'scrubStatus' }, AS_OPERATOR)
const begin = (name?: string): Promise<RequestedScrub> =>
  node('a').part.answers.scrub({ op: 'scrub', ...(name && { name }) }, AS_OPERATOR)
const ended = async (): Promise<RequestedScrub | undefined> => {
  while ((await status()).requested[0]?.state === 'running') await pause(1)
  return (await status()).requested[0]
}
const outcomes = async (): Promise<readonly string[]> => (await status()).repairs.map(({ outcome }) => outcome)
const found = (peerId: string): void =>
  node(peerId).log.error('A replica is damaged', { database: 'x_users', finding: 'a bad page' })

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'scrub-'))
  records = new Map([USERS, database('x_one', { b: 'stopped' }, 1)].map((record) => [record.name, record]))
  for (const peerId of MEMBERS) boot(peerId)
})
afterEach(async () => {
  for (const peerId of [...nodes.keys()]) await stop(peerId)
  rmSync(root, { recursive: true })
})

test('a scrub runs on all nodes, and sums their verdicts', async () => {
  expect(await status()).toMatchObject({ oldest_age_seconds: null, requested: [], repairs: [], damaged: [] })
  node('b').coordinator.verify = (name) => (name === 'x_one' ? 'mended' : 'damaged')
  const { id } = await begin()
  expect(await ended()).toMatchObject({ id, total: 4, sound: 2, mended: 1, damaged: 1, missing_nodes: [] })
  expect((await status()).oldest_age_seconds).toEqual(expect.any(Number))
  expect((await begin('x_one')).id).not.toBe(id)
  expect(await ended()).toMatchObject({ database: 'x_one', total: 1, mended: 1, missing_nodes: [] })
  await expect(begin('users')).rejects.toMatchObject({ code: 'DATABASE_NOT_FOUND' })
})

test('a second request joins a running scrub, and a node that restarts continues its part', async () => {
  await stop('c')
  node('b').coordinator.verify = () => new Promise(() => undefined)
  const first = await begin()
  expect(first).toMatchObject({ state: 'running', missing_nodes: ['c'] })
  boot('c')
  expect(await begin()).toMatchObject({ id: first.id, missing_nodes: [] })
  await stop('b')
  expect(await ended()).toMatchObject({ sound: 2, missing_nodes: ['b'] })
  await expect(begin('x_one')).rejects.toMatchObject({ code: 'DATABASE_UNAVAILABLE' })
  boot('b')
  expect(await ended()).toMatchObject({ id: first.id, sound: 4, missing_nodes: [] })
})

test('a cancellation reaches all nodes', async () => {
  node('c').coordinator.verify = () => new Promise(() => undefined)
  await begin()
  const { requested } = await node('b').part.answers.cancelScrub({ op: 'cancelScrub' }, AS_OPERATOR)
  expect(requested).toMatchObject([{ state: 'cancelled', total: 4 }])
})

test.each([
  ['a flipped bit', (text: string) => text.replace('"sound":1', '"sound":3')],
  ['half of it', (text: string) => text.slice(0, 90)],
  ['only null', () => 'null'],
])('a cursor file with %s only restarts the pass', async (_, damage) => {
  found('a')
  await begin().then(ended)
  await stop('a')
  const path = join(root, 'a', 'scrub.json')
  writeFileSync(path, damage(readFileSync(path, 'utf8')))
  boot('a')
  expect(await status()).toMatchObject({ oldest_age_seconds: null, repairs: [{ node: 'a' }] })
  await begin().then(ended)
  expect((await status()).oldest_age_seconds).not.toBeNull()
})

test('a repair follows the record from the finding to the new replica, across a restart', async () => {
  found('b')
  change(USERS)
  expect((await status()).repairs).toEqual([
    { at: expect.any(String), database: 'x_users', node: 'b', finding: 'a bad page', outcome: 'replacing' },
  ])
  change(withStates(USERS, { b: { status: 'lost', damage: 'a bad page' } }))
  expect((await status()).damaged).toEqual([
    { database: 'x_users', state: 'repairing', nodes: ['b'], finding: 'a bad page' },
  ])
  await stop('b')
  change(USERS)
  boot('b')
  expect([await outcomes(), (await status()).damaged]).toEqual([['replaced'], []])
})

test('a kept replica is listed once, until its database ends. An erasure removes the name', async () => {
  const kept = { status: 'stopped', damage: 'a bad page' } as const
  change(withStates(USERS, { a: kept, b: { status: 'lost' }, c: { status: 'lost' } }))
  found('a')
  found('a')
  await begin('x_users').then(ended)
  expect([await outcomes(), (await status()).damaged[0]?.state]).toEqual([['kept'], 'no_sound_copy'])
  change({ ...USERS, deleted: true })
  expect([await outcomes(), (await status()).damaged]).toEqual([['dropped'], []])
  await stop('c')
  change({ ...USERS, deleted: true, erasure: { generation: 1, pending: MEMBERS } })
  boot('c')
  expect(await status()).toMatchObject({ repairs: [], requested: [] })
  for (const peerId of MEMBERS) {
    await stop(peerId)
    for (const file of readdirSync(join(root, peerId)))
      expect(readFileSync(join(root, peerId, file), 'utf8')).not.toContain('x_users')
  }
})

test('the list of repairs is bounded, and the metrics count all', async () => {
  for (let count = 0; count < REPAIRS_MAX + 5; count += 1)
    for (const { log } of nodes.values()) log.warn('A damaged file was mended', { database: 'x_users', finding: 'x' })
  expect(await outcomes()).toEqual(Array(REPAIRS_MAX).fill('mended'))
  expect(node('a').part.gauges()).toMatchObject({ found: { mended: REPAIRS_MAX + 5 }, damageAgeMs: expect.any(Number) })
})

test('the overview shows the scrub only to operators, and asks no node of an older level', async () => {
  const { part, coordinator } = node('a')
  expect(await part.inOverview(OPERATOR)).toEqual({ scrub: await status() })
  expect(await part.inOverview(keyOf('x'))).toEqual({})
  coordinator.level = 5
  expect(await part.inOverview(OPERATOR)).toEqual({})
})
