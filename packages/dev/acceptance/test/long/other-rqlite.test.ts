import { copyFileSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { findRqlited } from '@dbcluster/rqlite'
import { writeImitation } from '@dbcluster/rqlite/imitation'
import { eventually, startTestCluster, type TestCluster } from '@dbcluster/testkit'
import { afterEach, beforeEach, expect, test } from '@jest/globals'
import { runCommand } from '../support/command.js'
import { failure } from '../support/errors.js'
import { makeUsers, nodeAt, placedOn, settledOn } from '../support/placement.js'
import { rowsAt, writeSoon } from '../support/rows.js'

const { path: real } = await findRqlited({ configuredPath: process.env.DBCLUSTER_RQLITED })
const CHECKING = 'Checking an rqlited'
const RECORD = 'rqlited-checks.json'

let directory: string
let cluster: TestCluster
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'dbcluster-other-rqlite-'))
})
afterEach(async () => {
  await cluster?.stop()
  rmSync(directory, { recursive: true, force: true })
})

const binaryOf = (node: number): string => join(directory, `rqlited-${node}`)

/** Each node has a link to the real rqlited, which a test can replace. */
const start = async (nodes: number): Promise<void> => {
  for (let node = 0; node < nodes; node += 1) symlinkSync(real, binaryOf(node))
  const launcher = (node: number): readonly string[] => ['env', `DBCLUSTER_RQLITED=${binaryOf(node)}`]
  cluster = await startTestCluster({ nodes, gateway: false, launcher, sets: ['database.hibernation_timeout=0'] })
}

/** Restarts a node with the real rqlited under another version. */
const upgrade = async (node: number): Promise<void> => {
  await nodeAt(cluster, node).kill('SIGTERM')
  rmSync(binaryOf(node))
  const script = `[ "$1" = -version ] && exec echo rqlited v9.0.0 linux amd64 sqlite3.45.1\nexec '${real}' "$@"`
  writeFileSync(binaryOf(node), `#!/bin/sh\n${script}\n`, { mode: 0o700 })
  await nodeAt(cluster, node).start()
  await cluster.settled()
}

test('a database that was made under one major version of rqlite is drained under the next', async () => {
  await start(4)
  await makeUsers(cluster)
  const placed = await placedOn(cluster, 0, 'users')
  const [first = 0, second = 0, leaving = 0] = placed
  const spare = [0, 1, 2, 3].find((node) => !placed.includes(node)) ?? 0
  const concat = (): Promise<unknown> =>
    cluster.ask(first, { op: 'query', database: 'users', statement: { sql: 'SELECT concat_ws(?, 1, 2)', args: ['-'] } })

  await upgrade(spare)
  expect(nodeAt(cluster, spare).output).toContain(CHECKING)
  // With the result of these checks in their data directories, the others do not run them.
  for (const node of placed)
    copyFileSync(join(nodeAt(cluster, spare).dataDir, RECORD), join(nodeAt(cluster, node).dataDir, RECORD))
  for (const [index, node] of [first, second].entries()) {
    await upgrade(node)
    await writeSoon(cluster, node, 'users', index + 1)
    expect(nodeAt(cluster, node).output).not.toContain(CHECKING)
  }
  expect(await failure(concat())).toBe('SQL_FORBIDDEN')

  const drain = ['node', 'drain', nodeAt(cluster, leaving).peerId, '--data-dir', nodeAt(cluster, first).dataDir]
  const drained = runCommand({ directory }, drain)
  await eventually('nobody joins while the majors are mixed', () =>
    cluster.nodes.some(({ output }) => output.includes('its replicas run rqlite 8 and 9')),
  )
  expect(await placedOn(cluster, first, 'users')).toEqual(placed)

  await upgrade(leaving)
  await settledOn(cluster, 'users', { nodes: [first, second, spare].sort(), ask: first })
  expect(await drained).toMatchObject({ code: 0 })
  expect(await rowsAt(cluster, spare, 'users', 'strong')).toEqual([0, 1, 2])
}, 600_000)

interface Examined {
  readonly code: unknown
  readonly checks: Readonly<Record<string, { readonly status: string; readonly message: string }>>
}

const doctor = async (args: readonly string[], variables: Readonly<Record<string, string>> = {}): Promise<Examined> => {
  const { code, stdout } = await runCommand({ directory, variables }, ['doctor', '--json', ...args])
  const { checks } = JSON.parse(stdout) as { checks: { name: string; status: string; message: string }[] }
  return { code, checks: Object.fromEntries(checks.map((check) => [check.name, check])) }
}

test('the doctor passes beside a running node, and finds other keys and clocks at its peers', async () => {
  await start(2)
  const config = ['--config', join(cluster.directory, 'node-1.yaml')]
  const { code, checks } = await doctor([...config, '--rqlited', real])
  expect(checks).toMatchObject({ ports: { status: 'skipped' }, peers: { status: 'ok' }, snapshots: { status: 'ok' } })
  expect(code).toBe(0)

  // Without a binary, only the other checks run.
  const peersWith = async (sets: readonly string[], shiftMs = 0): Promise<unknown> => {
    const clock = join(directory, 'clock.cjs')
    writeFileSync(clock, `const { now } = Date; Date.now = () => now() + ${shiftMs}`)
    const args = [...config, '--rqlited', 'none', ...sets.flatMap((set) => ['--set', set])]
    return (await doctor(args, { NODE_OPTIONS: `--require ${clock}` })).checks.peers
  }
  const found = (status: string, text: string): Record<string, unknown> => ({
    status,
    message: expect.stringContaining(text),
  })
  expect(await peersWith([], 3_600_000)).toMatchObject(found('warning', 'behind'))
  expect(await peersWith([], -3_600_000)).toMatchObject(found('warning', 'ahead'))
  const key = readFileSync(join(nodeAt(cluster, 1).dataDir, 'keys', 'cluster.key'), 'utf8')
  writeFileSync(join(directory, 'other.key'), [...key.trim()].reverse().join(''), { mode: 0o600 })
  expect(await peersWith(['network.cluster_key_file=other.key'])).toMatchObject(found('failed', 'another cluster key'))
}, 600_000)

test('the doctor names what is wrong with a binary, and a node refuses to start with it', async () => {
  const path = await writeImitation(directory, { version: 'v10.9.0', keepsFileWith: 'other_mark' })
  const { code, stdout } = await runCommand({ directory }, ['doctor', '--rqlited', path])
  expect(stdout).toMatch(/^failed +file-reads +could not confirm .*\n +What to do: use rqlite 8\.43\.4/m)
  expect(code).toBe(1)
  const refused = startTestCluster({ nodes: 1, gateway: false, launcher: () => ['env', `DBCLUSTER_RQLITED=${path}`] })
  await expect(refused).rejects.toThrow(/RQLITED_REFUSED: .* failed the check "file-reads"/)

  await writeImitation(directory, { version: 'v11.0.0' })
  expect(await doctor(['--rqlited', path])).toMatchObject({ code: 1, checks: { rqlited: { status: 'failed' } } })
}, 600_000)
