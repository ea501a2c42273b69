import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { createClient } from '@dbcluster/client'
import { appProgram, eventually, findPortRanges, type PortRange, processesBelow } from '@dbcluster/testkit'
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals'

/* `init`, `invite` and `join` on one machine, without services. .ci/check-three-machines.mjs has those. */

const SLOW_MS = 240_000
const home = mkdtempSync(join(tmpdir(), 'dbcluster-join-'))
const started: Program[] = []
let ports: Readonly<Record<string, PortRange | undefined>>
let apiKey: string
const tokens: string[] = []

interface Program {
  readonly child: ChildProcess
  readonly ended: Promise<number | null>
  stdout: string
  stderr: string
}

beforeAll(async () => {
  const [a, b, c] = await findPortRanges(3, 20)
  ports = { a, b, c }
  for (const folder of ['a', 'b', 'c', 'backups']) mkdirSync(join(home, folder))
})
afterAll(async () => {
  await Promise.all(started.map(stop))
  rmSync(home, { recursive: true, force: true })
}, SLOW_MS)

/** Starts a program of the package in the folder of a machine. */
const start = (machine: string, name: string, ...args: readonly string[]): Program => {
  const cwd = join(home, machine)
  const file = join(dirname(appProgram('cli')), `${name}.js`)
  const child = spawn(process.execPath, [file, ...args], { cwd, env: { ...process.env, INIT_CWD: cwd, NO_COLOR: '1' } })
  const program = { child, ended: once(child, 'close').then(([code]) => code), stdout: '', stderr: '' }
  for (const stream of ['stdout', 'stderr'] as const)
    child[stream].on('data', (bytes) => {
      program[stream] += bytes
    })
  started.push(program)
  return program
}

const logOf = ({ stdout, stderr }: Program): string => stdout + stderr

const stop = ({ child, ended }: Program): Promise<unknown> => {
  child.kill()
  return ended
}

const dbcluster = async (machine: string, args: readonly string[], input = '') => {
  const program = start(machine, 'dbcluster', ...args)
  program.child.stdin?.end(input)
  return { code: await program.ended, stdout: program.stdout, stderr: program.stderr }
}

const portOf = (machine: string, at: number): number => (ports[machine]?.start ?? 0) + at
const sets = (...all: readonly string[]): readonly string[] => all.flatMap((set) => ['--set', set])
const HERE = ['--data-dir', 'data', '--config', 'config.yaml', '--no-service']

const nodeOptions = (machine: string): readonly string[] => [
  ...HERE,
  ...sets(
    `node.listen_addresses=[/ip4/127.0.0.1/tcp/${portOf(machine, 0)}]`,
    `http.listen=127.0.0.1:${portOf(machine, 1)}`,
    'http.processes=1',
    'log.level=debug',
    `database.port_range_http_start=${portOf(machine, 2)}`,
    `database.port_range_http_end=${portOf(machine, 9)}`,
    `database.port_range_raft_start=${portOf(machine, 10)}`,
    `database.port_range_raft_end=${portOf(machine, 17)}`,
    'database.max_awake=4',
  ),
]

const run = async (machine: string, name: 'node' | 'gateway'): Promise<Program> => {
  const program = start(machine, name, '--config', 'config.yaml')
  const ready = name === 'node' ? 'Node is ready' : 'Connected to the network'
  await eventually(`the ${name} of ${machine}`, () => logOf(program).includes(ready))
  return program
}

const invite = async (machine: string, ...args: readonly string[]): Promise<string> => {
  const { stdout } = await dbcluster(machine, ['invite', ...args])
  expect(stdout).toMatch(/^dbcluster join dbcjoin1_[\w-]+\n$/)
  tokens.push(stdout.trim().split(' ')[2] ?? '')
  return stdout
}

const withoutRqlited = <T>(command: () => Promise<T>): Promise<T> => {
  const env = jest.replaceProperty(process, 'env', { ...process.env, DBCLUSTER_RQLITED: '/nowhere/rqlited' })
  return command().finally(() => env.restore())
}

const read = (...path: readonly string[]): string => readFileSync(join(home, ...path), 'utf8')
const init = (...more: readonly string[]) =>
  dbcluster('a', ['init', '--address', '127.0.0.1', '--backup-store', '../backups', ...nodeOptions('a'), ...more])

let first: Program

test(
  'init stops at a failed check, can then be repeated, and refuses its directory afterwards',
  async () => {
    const failed = await withoutRqlited(init)
    expect(failed).toMatchObject({ code: 1, stdout: '', stderr: expect.stringContaining('Failed: rqlited.') })
    const done = await init('--no-doctor', ...sets('database.replication_factor=1', 'http.max_body=1MiB'))
    expect(done).toMatchObject({ code: 0, stdout: expect.stringMatching(/^dbc_\S+\n$/) })
    apiKey = done.stdout.trim()
    const before = read('a/config.yaml')
    expect(before).toContain('create_on_majority: true')
    expect(await init()).toMatchObject({ code: 1, stderr: expect.stringContaining('is in use') })
    expect(read('a/config.yaml')).toBe(before)
    first = await run('a', 'node')
    expect(logOf(first)).not.toContain('Founded')
  },
  SLOW_MS,
)

test(
  'a join that has failed can be repeated by its machine and by no other; the node then serves with the shared settings',
  async () => {
    const line = await invite('a')
    const failed = await withoutRqlited(() => dbcluster('b', ['join', ...nodeOptions('b')], line))
    expect(failed).toMatchObject({ code: 1, stderr: expect.stringContaining('Failed: rqlited.') })
    const other = await dbcluster('c', ['join', ...nodeOptions('c')], line)
    expect(other).toMatchObject({ code: 1, stderr: expect.stringContaining('the token was used by another machine') })
    expect(readdirSync(join(home, 'c/data/keys'))).toEqual(['identity.key'])

    expect(await dbcluster('b', ['join', tokens[0] ?? '', '--no-doctor', ...nodeOptions('b')])).toMatchObject({
      code: 0,
    })
    for (const key of ['network.key', 'cluster.key', 'backup.key']) {
      expect(read('b/data/keys', key)).toBe(read('a/data/keys', key))
      expect(statSync(join(home, 'b/data/keys', key)).mode & 0o777).toBe(0o600)
    }
    expect(read('b/config.yaml')).toContain(`directory: ${join(home, 'backups')}`)
    await run('b', 'node')
    const database = await createClient({ url: `http://127.0.0.1:${portOf('b', 1)}`, apiKey }).database('first')
    expect((await database.query('SELECT 42 AS answer')).rows).toEqual([{ answer: 42 }])
    expect(logOf(first)).toMatch(/Audit .*action=join .*outcome=refused code=FORBIDDEN/)
  },
  SLOW_MS,
)

test(
  'a gateway joins through another node, gets no cluster key, and serves',
  async () => {
    const listen = `127.0.0.1:${portOf('c', 1)}`
    const joined = await dbcluster(
      'c',
      ['join', ...HERE, ...sets(`gateway.listen=${listen}`)],
      await invite('b', '--gateway'),
    )
    expect(joined.code).toBe(0)
    expect(readdirSync(join(home, 'c/data/keys'))).toEqual(['identity.key', 'network.key'])
    expect(read('c/config.yaml').match(/\/p2p\//g)).toHaveLength(2)
    expect(read('c/config.yaml')).toContain('max_body: 1MiB')
    await run('c', 'gateway')
    const database = await createClient({ url: `http://${listen}`, apiKey }).database('first')
    expect((await database.query('SELECT 42 AS answer')).rows).toEqual([{ answer: 42 }])
  },
  SLOW_MS,
)

test('no key and no token is in a log, a configuration or the process list, and no key in a token', () => {
  const keys = ['network.key', 'cluster.key'].map((name) => /[0-9a-f]{64}/.exec(read('a/data/keys', name))?.[0] ?? '')
  const backupKey = /AGE-\S+/.exec(read('a/data/keys/backup.key'))?.[0] ?? ''
  const decoded = tokens.map((token) => Buffer.from(token.slice('dbcjoin1_'.length), 'base64url'))
  const secrets = decoded.map((bytes) => bytes.subarray(-47, -4).toString())
  const logs = started.map(({ stdout, stderr }) => (/^(dbc_|dbcluster join)/.test(stdout) ? stderr : stdout + stderr))
  const commandLines = existsSync('/proc') ? processesBelow(process.pid).map(({ pid }) => commandLineOf(pid)) : []
  const seen = [...logs, ...commandLines, ...['a', 'b', 'c'].map((one) => read(one, 'config.yaml'))].join('\n')
  for (const secret of [...keys, backupKey, apiKey, ...tokens, ...secrets]) expect(seen).not.toContain(secret)
  for (const bytes of decoded)
    for (const key of keys) expect([bytes.includes(key), bytes.includes(key, 0, 'hex')]).toEqual([false, false])
})

const commandLineOf = (pid: number): string => {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, 'utf8')
  } catch {
    return '' // It has just ended.
  }
}

test(
  'the first node founds no second network when it has lost its metadata, or its whole directory',
  async () => {
    await stop(first)
    rmSync(join(home, 'a/data/metadata'), { recursive: true })
    const again = start('a', 'node', '--config', 'config.yaml')
    const [outcome] = await eventually('its start', () => /Founded|asks to be admitted/.exec(logOf(again)) ?? false)
    expect(outcome).toBe('asks to be admitted')
    await stop(again)

    rmSync(join(home, 'a/data'), { recursive: true })
    const empty = start('a', 'node', '--config', 'config.yaml')
    expect(await empty.ended).toBe(1)
    expect(empty.stderr).toMatch(/^KEY_MISSING: .* founds no network\n.*dbcluster invite/m)
    expect(await init()).toMatchObject({ code: 1, stderr: expect.stringContaining('has been a node of a network') })
  },
  SLOW_MS,
)
