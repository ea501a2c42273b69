/**
 * Installs the packed package in an application outside the repository, and follows docs/testing.md there. Then each runner
 * runs many tests with a database each, and a test process is killed.
 *
 *   --tests N    the number of tests for each runner (default: 500)
 */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { availableParallelism, loadavg } from 'node:os'
import { dirname, join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { attempt, createReport, pack, ROOT, run, withTempDir } from './check-report.mjs'

/** The last major version that runs on all of Node.js 20. */
const VITEST = 'vitest@3.2.7'
const FILES = 10
const RUN_WITHIN_MS = 3_600_000
const GONE_WITHIN_MS = 20_000

const { values } = parseArgs({ options: { tests: { type: 'string', default: '500' } } })
const tests = Number(values.tests)
if (!Number.isInteger(tests / FILES) || tests <= 0)
  throw new Error(`--tests is ${values.tests}, expected a positive multiple of ${FILES}`)

const GUIDE = readFileSync(join(ROOT, 'docs/testing.md'), 'utf8')
/** The blocks of the guide that begin with the name of a file. */
const EXAMPLES = Object.fromEntries(
  [...GUIDE.matchAll(/^```\w+\n(?:\/\/|#) (\S+)\n([\s\S]*?)^```$/gm)].map(([, name, code]) => [name, code]),
)

/** An example's head, with tests that fail if they see another test's row. */
const manyTests = (example, count) => `${example.slice(0, example.indexOf('\ntest('))}
for (let at = 0; at < ${count}; at++)
  test('test ' + at, { timeout: 60_000 }, async (context) => {
    const db = await cluster.database(context)
    await db.execute('INSERT INTO users (name) VALUES (?)', [db.name])
    const rows = await db.sql\`SELECT name FROM users\`
    if (rows.length !== 1 || rows[0].name !== db.name) throw new Error(JSON.stringify(rows))
  })
`

const filesIn = (folder, suffix, code) =>
  Object.fromEntries(Array.from({ length: FILES }, (_, at) => [`${folder}/${at}.${suffix}.mjs`, code]))

const APPLICATION = {
  ...EXAMPLES,
  'package.json': '{}',
  'migrations/0001_users.sql': 'CREATE TABLE users (id INTEGER PRIMARY KEY, name TEXT NOT NULL);',
  'migrations/0002_orders.sql':
    'CREATE TABLE orders (id INTEGER PRIMARY KEY, user_id INTEGER REFERENCES users); CREATE INDEX by_user ON orders (user_id);',
  'vitest.config.mjs': "export default { test: { globalSetup: 'setup.mjs', include: ['**/*.spec.mjs'] } }",
  'one-file.test.mjs': manyTests(EXAMPLES['users.test.mjs'], tests),
  ...filesIn('shared', 'test', manyTests(EXAMPLES['users.test.mjs'], tests / FILES)),
  ...filesIn('workers', 'spec', manyTests(EXAMPLES['users.spec.mjs'], tests / FILES)),
  'test_users.py': `import os, requests
def test_has_the_table(database):
    answer = requests.post(os.environ["DBCLUSTER_URL"] + "/v1/database/query",
        headers={"X-API-Key": os.environ["DBCLUSTER_API_KEY"]}, json={"database": database, "sql": "SELECT * FROM users"})
    assert answer.status_code == 200
`,
  'typed.mts': `import { type Database, sql } from 'dbcluster/client'
import { startTestCluster } from 'dbcluster/testing'
await using cluster = await startTestCluster({ prepare: (template) => template.batch([sql\`SELECT 1\`]) })
export const db: Database = await cluster.database()
// @ts-expect-error
await cluster.database(1)
`,
  'killed.mjs': `import { startTestCluster } from 'dbcluster/testing'
const cluster = await startTestCluster({ migrations: 'migrations' })
for (let count = 1; ; count++) {
  await cluster.database()
  if (count === 5) console.log('busy')
}
`,
}

/** The processes whose arguments name a directory. */
const processesIn = (directory) =>
  run('ps', ['-eww', '-o', 'pid=,args='])
    .split('\n')
    .filter((line) => line.includes(directory))

await withTempDir(async (home) => {
  const [app, temporary] = [join(home, 'app'), join(home, 'tmp')]
  mkdirSync(temporary)
  for (const [name, text] of Object.entries(APPLICATION)) {
    mkdirSync(dirname(join(app, name)), { recursive: true })
    writeFileSync(join(app, name), text)
  }
  const inherited = Object.fromEntries(
    Object.entries(process.env).filter(([name]) => !/^(p?npm_|INIT_CWD)/i.test(name)),
  )
  const env = { ...inherited, TMPDIR: temporary, NO_COLOR: '1' }
  const sh = (line) => run('sh', ['-c', `${line} 2>&1`], { cwd: app, env, timeoutMs: RUN_WITHIN_MS })
  const leftovers = () => [
    ...processesIn(home),
    ...readdirSync(temporary).filter((name) => name.startsWith('dbcluster-')),
  ]
  const leftoversSoon = async () => {
    for (const endMs = Date.now() + GONE_WITHIN_MS; leftovers().length > 0 && Date.now() < endMs; ) await pause(100)
    return leftovers().map((one) => `left behind: ${one}`)
  }
  const report = createReport()
  const check = (name, line, expected) =>
    report.check(name, async () => {
      const output = sh(line)
      return [...(expected.test(output) ? [] : [`no ${expected} in:\n${output}`]), ...(await leftoversSoon())]
    })

  sh(`npm install --save-dev --no-audit --no-fund ${pack('apps/cli', home)} ${VITEST}`)
  const tsc = `node ${join(ROOT, 'node_modules/typescript/bin/tsc')} --noEmit --strict --module NodeNext --target ES2022`
  await check('the types fit a strict project', `${tsc} --lib ES2023,DOM,ESNext.Disposable typed.mts`, /^$/)
  await check('the example for node:test', 'node --test users.test.mjs', /pass 1$/m)
  await check('the example for Vitest', 'npx vitest run users.spec.mjs', /Tests +1 passed/)
  if (attempt('python3', ['-c', 'import pytest, requests']).status === 0)
    await check('the example for pytest', /^npx dbcluster dev .*pytest.*$/m.exec(GUIDE)[0], /1 passed/)
  else report.skip('the example for pytest', 'python3 lacks pytest or requests')

  for (const [name, line] of [
    ['node:test, one after the other', 'node --test one-file.test.mjs'],
    ['node:test, two files at a time', 'npx dbcluster dev -- node --test --test-concurrency=2 shared/*.mjs'],
    ['Vitest, two workers', 'npx vitest run --minWorkers=2 --maxWorkers=2 workers/'],
  ]) {
    const startMs = performance.now()
    await check(`${tests} tests: ${name}`, line, new RegExp(`pass ${tests}$|Tests +${tests} passed`, 'm'))
    const eachMs = Math.round((performance.now() - startMs) / tests)
    console.log(`     ${eachMs} ms for each test; load ${loadavg()[0].toFixed(1)} on ${availableParallelism()} cores`)
  }

  const dev = [join(app, 'node_modules/.bin/dbcluster'), 'dev', '--', process.execPath]
  for (const [name, args] of [
    ['a test process', []],
    ['dbcluster dev with a command', dev],
  ])
    await report.check(`nothing is left after a SIGKILL of ${name}`, async () => {
      const stdio = ['ignore', 'pipe', 'ignore']
      const child = spawn(process.execPath, [...args, join(app, 'killed.mjs')], { cwd: app, env, stdio })
      await Promise.race([once(child.stdout, 'data'), once(child, 'exit')])
      const before = processesIn(home).length
      if (!child.kill('SIGKILL')) return ['it ended by itself']
      const startMs = performance.now()
      const faults = await leftoversSoon()
      console.log(`     ${before} processes were gone after ${Math.round(performance.now() - startMs)} ms`)
      return faults
    })
  report.finish()
})
