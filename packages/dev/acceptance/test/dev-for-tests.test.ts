import { type ChildProcessWithoutNullStreams, execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { createInterface } from 'node:readline'
import { appProgram, eventually } from '@dbcluster/testkit'
import { afterEach, beforeEach, expect, test } from '@jest/globals'

const CLI = appProgram('cli')
const IMPORT = `import { startTestCluster } from ${JSON.stringify(join(dirname(CLI), 'testing.js'))}`

let home: string
let started: ChildProcessWithoutNullStreams[]
beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'dbcluster-for-tests-'))
  started = []
  for (const folder of ['tmp', 'migrations']) mkdirSync(join(home, folder))
  writeFileSync(join(home, 'migrations/0001_users.sql'), 'CREATE TABLE users (name TEXT)')
})
afterEach(async () => {
  for (const child of started) child.kill('SIGKILL')
  // Nodes, spawners and rqlited processes all have their data directory in their arguments.
  const processes = (): string => execFileSync('ps', ['-eww', '-o', 'args='], { encoding: 'utf8' })
  // Less than the 10 s between two polls of a spawner.
  await eventually('no process is left', () => !processes().includes(home), { limitMs: 9_000 })
  expect(readdirSync(join(home, 'tmp')).filter((name) => name.startsWith('dbcluster-'))).toEqual([])
  rmSync(home, { recursive: true })
})

/** Runs Node.js in a shell that names a production network. */
const node = (...args: readonly string[]) => {
  const production = {
    DBCLUSTER_URL: 'not the address of a cluster',
    DBCLUSTER_API_KEY: 'dbc_of_production',
    DBCLUSTER_NODE__DATA_DIR: join(home, 'production'),
  }
  const child = spawn(process.execPath, args, {
    cwd: home,
    env: { ...process.env, ...production, TMPDIR: join(home, 'tmp') },
  })
  started.push(child)
  let output = ''
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (bytes) => (output += bytes))
  const ended = once(child, 'close').then(([code]) => ({ code, output }))
  const firstLine = Promise.race([
    once(createInterface({ input: child.stdout }), 'line').then(String),
    ended.then(() => output),
  ])
  return { child, ended, firstLine }
}

const script = (name: string, code: string): string => {
  writeFileSync(join(home, name), `${IMPORT}\n${code}`)
  return join(home, name)
}

test('tests under dev share its node, get copies of their template, and leave no database', async () => {
  const tests = script(
    'tests.mjs',
    `import assert from 'node:assert/strict'
    import { test } from 'node:test'
    await assert.rejects(startTestCluster({ migration: 'x' }), /there is no option migration/)
    await assert.rejects(startTestCluster({ prepare: (db) => db.execute('DELETE FROM absent') }), /no such table/)
    const prepare = (db) => db.execute("INSERT INTO users VALUES ('seed')")
    const cluster = await startTestCluster({ migrations: 'migrations', prepare })
    assert.deepEqual([cluster.url, cluster.apiKey], [process.env.DBCLUSTER_URL, 'dbc_test_secret'])
    // As a worker after a global setup.
    Object.assign(process.env, cluster.env)
    const worker = await startTestCluster()
    const names = []
    for (const name of ['a', 'b', 'c'])
      test(name, async (t) => {
        const db = await worker.database(t)
        names.push(db.name)
        await db.execute('INSERT INTO users VALUES (?)', [name])
        assert.deepEqual(await db.sql\`SELECT name FROM users\`, [{ name: 'seed' }, { name }])
      })
    test('the end', async () => {
      assert.deepEqual((await cluster.client.databases.list()).filter((name) => names.includes(name)), [])
      await worker.stop()
      await assert.rejects(worker.database(), { code: 'SHUTTING_DOWN' })
      assert.deepEqual(await cluster.client.databases.list(), [cluster.env.DBCLUSTER_TEST_TEMPLATE])
    })`,
  )
  const line = `"${process.execPath}" ${tests} && "${process.execPath}" ${CLI} db list && "${process.execPath}" ${CLI} node list && exit 7`
  const { code, output } = await node(CLI, 'dev', '--api-key', 'dbc_test_secret', '--', 'sh', '-c', line).ended
  expect(output).toMatch(/pass 4\n. fail 0/)
  expect(code).toBe(7)
})

test('a signal to dev reaches its command, whose end gives the exit code', async () => {
  const { child, firstLine, ended } = node(CLI, 'dev', '--json', '--', 'sleep', '600')
  expect(JSON.parse(await firstLine)).toMatchObject({ url: expect.stringMatching(/^http:/), nodes: [{}] })
  child.kill('SIGTERM')
  expect((await ended).code).toBe(143)
})

/** It has an awake database, and never ends. */
const BUSY = "await (await startTestCluster()).database(); console.log('awake'); setInterval(() => {}, 1_000)"

test.each([
  ['a test process', []],
  ['dev with a command', [CLI, 'dev', '--', process.execPath]],
])('nothing outlives a SIGKILL of %s', async (_, args) => {
  const { child, firstLine } = node(...args, script('busy.mjs', BUSY))
  expect(await firstLine).toBe('awake')
  child.kill('SIGKILL')
})
