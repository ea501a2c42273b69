/**
 * Three nodes of the release f5d3292 are upgraded one at a time, while its gateway and its SDK write. The tests follow one another.
 * Every later release must pass this (invariant I14).
 */
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { pathToFileURL } from 'node:url'
import type { Client } from '@dbcluster/client'
import { errorTraits, LEVEL } from '@dbcluster/protocol'
import { appProgram, earlierRelease, eventually, startTestCluster, type TestCluster } from '@dbcluster/testkit'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { allActive, hibernate } from '../support/asleep.js'
import { runCommand } from '../support/command.js'
import { follow } from '../support/follow.js'
import { nodeAt } from '../support/placement.js'

const old = await earlierRelease('f5d3292')
const NEW = appProgram('node')
const NODES = [0, 1, 2]

let cluster: TestCluster
let store: string
let oldSdk: Client
let writing: Promise<unknown> | undefined
let isWriting = true
/** Each write has a number of its own. The table has no constraint, so a write that is applied twice shows. */
const writes = { next: 1, acknowledged: [] as number[], unknown: [] as number[], wrong: [] as string[] }
const acknowledgedVia = { gateway: 0, sdk: 0 }
const restarts = { begun: 0, ended: 0 }
/** The rows that each of the other databases must have. */
const expected = new Map<string, number[]>()

const INSERT = 'INSERT INTO rows VALUES (?)'
const WAYS = {
  gateway: async (n: number) => {
    const { status, body } = await cluster.http.post('exec', { database: 'busy', sql: INSERT, args: [n] })
    if (status !== 200) throw (body as { error: unknown }).error
  },
  sdk: async (n: number) => (await oldSdk.database('busy')).execute(INSERT, [n]),
}

const keepWriting = async (way: keyof typeof WAYS): Promise<void> => {
  while (isWriting) {
    const n = writes.next++
    const endedBefore = restarts.ended
    try {
      await WAYS[way](n)
      writes.acknowledged.push(n)
      acknowledgedVia[way] += 1
    } catch (error) {
      const { code, message } = error as { code: string; message: string }
      const isAllowed = restarts.begun > endedBefore && (code === 'OUTCOME_UNKNOWN' || errorTraits(code).retryable)
      if (code === 'OUTCOME_UNKNOWN') writes.unknown.push(n)
      if (!isAllowed) writes.wrong.push(`${way} ${code}: ${message}`)
    }
    // Between the restarts, the other databases need the processor.
    await pause(restarts.begun > restarts.ended ? 50 : 500)
  }
}

beforeAll(async () => {
  store = mkdtempSync(join(tmpdir(), 'dbcluster-backups-'))
  cluster = await startTestCluster({
    programs: old,
    sets: [`backup.directory=${store}`, 'database.hibernation_timeout=1h'],
  })
  const { createClient } = await import(pathToFileURL(old.sdk).href)
  const bootstrapPeers = cluster.nodes.flatMap((node) => node.multiaddrs)
  oldSdk = createClient({ bootstrapPeers, networkKey: cluster.networkKey, apiKey: cluster.key })
  await (await oldSdk.database('busy')).execute('CREATE TABLE rows (n)')
  writing = Promise.all([keepWriting('gateway'), keepWriting('gateway'), keepWriting('sdk'), keepWriting('sdk')])
  await useEverything(0)
})

afterAll(async () => {
  isWriting = false
  await writing
  await oldSdk?.close()
  await cluster?.stop()
  rmSync(store, { recursive: true, force: true })
})

const execute = (node: number, database: string, sql: string, args: number[] = []) =>
  cluster.ask(node, { op: 'execute', database, statement: { sql, args } })

const rowsAt = async (node: number, database: string): Promise<unknown[]> =>
  (await cluster.ask(node, { op: 'query', database, statement: { sql: 'SELECT n FROM rows ORDER BY n' } })).rows.flat()

const statusAt = async (node: number, database: string): Promise<string> =>
  (await cluster.ask(node, { op: 'status', database })).status

/** Wakes what slept through the restart, creates a database, and reads all of them asleep, through each node. */
const useEverything = async (first: number): Promise<void> => {
  const [a, b, c] = NODES.map((at) => (first + at) % 3) as [number, number, number]
  const step = expected.size
  const [before, rows] = [...expected].at(-1) ?? []
  if (before !== undefined) {
    await execute(a, before, INSERT, [100 + step])
    rows?.push(100 + step)
    await allActive(cluster, b, before)
    await hibernate(cluster, c, before)
  }
  const name = `made-${step}`
  await execute(a, name, 'CREATE TABLE rows (n)')
  await execute(b, name, INSERT, [step])
  expected.set(name, [step])
  await hibernate(cluster, a, name)
  for (const [database, numbers] of expected) {
    for (const node of NODES) expect(await rowsAt(node, database)).toEqual(numbers)
    expect(await statusAt(c, database)).toBe('hibernating')
  }
}

/** One node makes a backup, and another one restores it. */
const restoreAcross = async (from: number, to: number): Promise<void> => {
  const [database, as] = [`made-${from}`, `copy-${from}`]
  await follow(cluster, cluster.ask(from, { op: 'backup', database }))
  await follow(cluster, cluster.ask(to, { op: 'restore', database, as }))
  expect(await rowsAt(from, as)).toEqual(expected.get(database))
  await cluster.ask(from, { op: 'delete', database: as })
}

/** Stops a node in order and starts a program in its place. Afterwards both writers succeed again. */
const restart = async (index: number, program: string): Promise<void> => {
  restarts.begun += 1
  const node = nodeAt(cluster, index)
  if (node.running) await node.kill('SIGTERM')
  await node.start(program)
  await cluster.settled()
  await allActive(cluster, index, 'busy')
  const { gateway, sdk } = acknowledgedVia
  await eventually('both ways write', () => acknowledgedVia.gateway > gateway + 5 && acknowledgedVia.sdk > sdk + 5)
  restarts.ended += 1
  await useEverything(index)
}

const levelAt = async (node: number) => (await cluster.ask(node, { op: 'networkStatus' })).level
const hasLevelFile = (node: number): boolean => existsSync(join(nodeAt(cluster, node).dataDir, 'level.json'))
const markOf = (node: number, database: string): unknown =>
  JSON.parse(readFileSync(join(nodeAt(cluster, node).dataDir, `demo_${database}`, 'stopped.json'), 'utf8')).level

const nodeList = async (node: number): Promise<string> =>
  (await runCommand(cluster, ['node', 'list', '--data-dir', nodeAt(cluster, node).dataDir])).stdout

const complaints = (): string[] =>
  [...cluster.nodes, cluster.gateway]
    .flatMap(({ output }) => output.split('\n'))
    .filter((line) => /Ignored an invalid|message was refused|Refused a node|mismatch|banned|db recover/i.test(line))

test('after the second node, the network still has the first level, and both nodes can go back', async () => {
  await restart(0, NEW)
  await restart(1, NEW)
  expect([await levelAt(0), await levelAt(1)]).toEqual([1, 1])
  expect(await nodeList(0)).toContain('The network stays at level 1 until you upgrade')
  expect([NODES.some(hasLevelFile), markOf(0, 'made-2')]).toEqual([false, undefined])
  await expect(execute(0, '1st', 'CREATE TABLE rows (n)')).rejects.toMatchObject({ code: 'UPGRADE_REQUIRED' })
  for (const operation of [
    { op: 'branch', database: 'busy', as: 'pr' },
    { op: 'changeSettings', database: 'busy', expires_at: '1h' },
  ] as const)
    await expect(cluster.ask(0, operation)).rejects.toMatchObject({ code: 'UPGRADE_REQUIRED' })
  const list = (node: number, ...args: string[]) =>
    runCommand(cluster, ['db', 'list', '--data-dir', nodeAt(cluster, node).dataDir, ...args])
  for (const node of [0, 2]) expect((await list(node)).stdout).toMatch(/^demo_made-2 +hibernating/m)
  expect(await list(2, '--prefix', 'made')).toMatchObject({
    code: 1,
    stdout: '',
    stderr: expect.stringMatching(/upgrade/),
  })
  await restoreAcross(0, 2)
  await restoreAcross(2, 1)
  await restart(1, old.node)
  await restart(0, old.node)
  expect(complaints()).toEqual([])
})

test('with the third node the level rises, on all nodes and on their disks', async () => {
  for (const node of NODES) await restart(node, NEW)
  for (const node of NODES) {
    expect([await levelAt(node), hasLevelFile(node), markOf(node, 'made-7')]).toEqual([LEVEL, true, LEVEL])
  }
  expect(await nodeList(2)).not.toContain('0.1.0')
  expect(complaints()).toEqual([])
})

test('no acknowledged write was lost or doubled, and requests failed only during a restart', async () => {
  isWriting = false
  await writing
  const unknown = new Set(writes.unknown)
  const found = (await rowsAt(0, 'busy')) as number[]
  expect(new Set(found).size).toBe(found.length)
  expect(found.filter((n) => !unknown.has(n))).toEqual(writes.acknowledged.toSorted((a, b) => a - b))
  expect(writes.wrong).toEqual([])
})

test('a node that goes back now is refused by name, and the others go on, until it is upgraded again', async () => {
  const node = nodeAt(cluster, 2)
  await node.kill('SIGTERM')
  await node.start(old.node)
  const refusal = new RegExp(`Refused a node of an older release.*${node.peerId}`)
  await eventually('both members refuse it', () => [0, 1].every((at) => refusal.test(nodeAt(cluster, at).output)))
  await eventually('the list names it', async () => (await nodeList(0)).includes('refuses these nodes'))
  await execute(0, 'made-0', INSERT, [999])
  await execute(1, 'made-0', INSERT, [1_000])

  await node.kill('SIGTERM')
  await node.start(NEW)
  await cluster.settled()
  await allActive(cluster, 2, 'made-0')
  expect(await rowsAt(2, 'made-0')).toEqual([...(expected.get('made-0') ?? []), 999, 1_000])
})

test('an application lists its databases through the old gateway with the new command', async () => {
  const variables = { DBCLUSTER_API_KEY: cluster.key }
  const list = await runCommand({ directory: cluster.directory, variables }, [
    'db',
    'list',
    '--url',
    cluster.gateway.url,
  ])
  expect(list.stdout).toMatch(/^made-7 +hibernating +3 of 3 replicas asleep/m)
})
