/** Commands that select databases, against a gateway that is a function. */
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { JobInfo } from '@dbcluster/protocol'
import { afterAll, afterEach, beforeAll, beforeEach, expect, jest, test } from '@jest/globals'
import { Command } from 'commander'
import { addBackupCommand } from '../src/commands/backup/backup.js'
import { addListCommand } from '../src/commands/db/list.js'
import { addQueryCommand } from '../src/commands/db/query.js'
import { addMigrateCommand } from '../src/commands/migrate/migrate.js'
import { addTopCommand } from '../src/commands/top/top.js'
import { Results } from '../src/shell/results.js'

let directory: string
/** The ledger of each database. */
let ledgers: Map<string, readonly unknown[]>
let migrated: string[]
let onMigrated: (database: string) => void
/** Undefined: the key may not list them. */
let listJobs: (() => readonly Partial<JobInfo>[]) | undefined

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'dbcluster-many-'))
  await writeFile(join(directory, '1_a.sql'), 'CREATE TABLE t (a)')
})
afterAll(() => rm(directory, { recursive: true }))

beforeEach(() => {
  ledgers = new Map(['team-a', 'team-b', 'template'].map((name) => [name, []]))
  migrated = []
  onMigrated = () => undefined
  listJobs = () => []
})

afterEach(() => {
  process.exitCode = undefined
  jest.restoreAllMocks()
  jest.useRealTimers()
})

const selected = (query: URLSearchParams): string[] =>
  [...ledgers.keys()]
    .filter((name) => query.getAll('match').some((one) => new RegExp(`^${one.replace('*', '.*')}$`).test(name)))
    .filter((name) => query.has('copies') || !name.endsWith('-copy'))
    .sort()

const answer = ({ pathname, searchParams }: URL, body: string): object => {
  const { database, sql, queries, match, copies } = JSON.parse(body)
  if (pathname === '/v1/databases/query') {
    const filters = new URLSearchParams([
      ...match.map((one: string) => ['match', one]),
      ...(copies ? [['copies', '']] : []),
    ])
    const results = selected(filters).map((name) => ({
      database: name,
      ...answer(new URL('http://gateway/v1/database/query'), JSON.stringify({ database: name, sql })),
    }))
    return { results, count: results.length, continue_after: null }
  }
  switch (pathname.split('/').at(-1)) {
    case 'list':
      return { databases: selected(searchParams), next_cursor: null }
    case 'behind': {
      const databases = selected(searchParams).filter((name) => ledgers.get(name)?.length === 0)
      return { templates: ['team-0base'], groups: [{ state: 'behind', databases }] }
    }
    case 'map':
      return { databases: selected(searchParams).map((name) => `app_${name}`), nodes: [] }
    case 'backups':
      return { databases: [], next_cursor: null }
    case 'databases':
      return { databases: [], total: 0, silent_nodes: [] }
    case 'status':
      return { database: searchParams.get('database'), replicas: [] }
    case 'jobs':
      return listJobs ? { jobs: listJobs(), unreachable: [] } : { error: { code: 'FORBIDDEN', message: 'no admin' } }
    case 'transaction':
      ledgers.set(database, [queries.at(-1).args.toReversed()])
      migrated.push(database)
      onMigrated(database)
      return { results: [] }
    default:
      if (sql === 'SELECT note') return { columns: ['note'], rows: [['=1+1'], [-5], ['fine']] }
      if (sql.startsWith("SELECT 'ledger'"))
        return { columns: [], rows: ledgers.get(database)?.map((row) => ['ledger', ...(row as unknown[])]) }
      return { columns: [], rows: sql.includes('FROM dbcluster_migrations') ? ledgers.get(database) : [] }
  }
}

const dbcluster = async (...args: readonly string[]) => {
  jest.spyOn(globalThis, 'fetch').mockImplementation(async (url, init) => {
    const body = answer(new URL(String(url)), String(init?.body ?? '{}'))
    return Response.json(body, { status: 'error' in body ? 403 : 200 })
  })
  const output = { stdout: '', stderr: '' }
  for (const name of ['stdout', 'stderr'] as const)
    jest.spyOn(process[name], 'write').mockImplementation((text) => {
      output[name] += text
      return true
    })
  const program = new Command().exitOverride()
  for (const add of [addMigrateCommand, addQueryCommand, addListCommand, addBackupCommand, addTopCommand])
    add(program, { directory, clustersFolder: directory, credential: 'key' })
  await program.parseAsync([...args, '--url', 'http://127.0.0.1:1'], { from: 'user' })
  return { code: process.exitCode ?? 0, ...output }
}

const migrate = (...match: readonly string[]) => dbcluster('migrate', '.', ...match.flatMap((one) => ['--match', one]))

test.each([
  ['by its name in --match', ['team-*', 'team-b'], [], 'team-b'],
  ['by the word', ['te*'], [], 'template'],
  ['by a recent sign-up', ['team-*'], [{ kind: 'create', state: 'done', source: 'team-b' } as const], 'team-b'],
])('migrate knows a template %s, and begins with it', async (_, match, jobs, template) => {
  listJobs = () => jobs
  await migrate(...match)
  expect(migrated[0]).toBe(template)
})

test('migrate reaches a customer who signs up meanwhile', async () => {
  onMigrated = (database) =>
    database === 'template' && ledgers.set('team-0', []).set('team-1', ledgers.get('template') ?? [])
  expect(await migrate('team-*', 'template')).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('5 databases: 4 migrated, 1 up to date'),
  })
  expect(migrated).toContain('team-0')
})

test('migrate returns to a database that a restore has set back', async () => {
  onMigrated = () => migrated.length === 3 && ledgers.set('team-a', [])
  expect(await migrate('team-*', 'template')).toMatchObject({ code: 0 })
  expect(migrated.filter((name) => name === 'team-a')).toHaveLength(2)
})

test('migrate --first takes the next databases that lack a file, and no template', async () => {
  listJobs = undefined
  ledgers.set('team-0base', [])
  for (const _ of [1, 2])
    expect(await dbcluster('migrate', '.', '--match', 'team-*', '--first', '1')).toMatchObject({ code: 2 })
  expect(migrated).toEqual(['team-a', 'team-b'])
})

test('migrate waits for a sign-up that has copied the old template, and for no later one', async () => {
  let polls = 0
  listJobs = () => {
    if (migrated.length === 0) return []
    if (++polls === 3) ledgers.set('team-slow', [])
    const job = polls < 3 ? 'slow' : `later-${polls}`
    return [{ job, kind: 'create', state: 'running', source: 'template', database: `team-${job}` }]
  }
  expect(await migrate('team-*', 'template')).toMatchObject({ code: 0 })
  expect(migrated).toContain('team-slow')
})

test('a repeated migrate that changes nothing still waits for a sign-up from the old template', async () => {
  await migrate('team-*', 'template')
  let polls = 0
  listJobs = () => {
    if (++polls < 3)
      return [{ job: 'slow', kind: 'create', state: 'running', source: 'template', database: 'team-slow' }]
    if (polls === 3) ledgers.set('team-slow', [])
    return []
  }
  expect(await migrate('team-*', 'template')).toMatchObject({ code: 0 })
  expect(migrated).toContain('team-slow')
})

test('migrate gives sign-ups some seconds if it cannot see them, and then fails', async () => {
  listJobs = undefined
  jest.useFakeTimers({ doNotFake: ['nextTick', 'setImmediate', 'queueMicrotask'] })
  onMigrated = (database) => {
    if (database !== 'template') return
    setTimeout(() => ledgers.set('team-slow', []), 8_000)
  }
  const hurry = async (): Promise<void> => {
    await new Promise(setImmediate)
    if (migrated.length >= 3) await jest.advanceTimersByTimeAsync(500)
  }
  let isOver = false
  const run = migrate('team-*', 'template').finally(() => {
    isOver = true
  })
  while (!isOver) await hurry()
  expect(await run).toMatchObject({ code: 1, stderr: expect.stringContaining('may lack the files') })
  expect(migrated).toContain('team-slow')
})

test('migrate fails if new databases keep arriving without the files', async () => {
  onMigrated = () => ledgers.set(`team-${ledgers.size}`, [])
  expect(await migrate('team-*')).toMatchObject({
    code: 1,
    stdout: expect.stringContaining('2 not tried'),
    stderr: expect.stringContaining('Select their template too'),
  })
})

test.each([
  [['migrate', '.']],
  [['query', 'SELECT 1']],
  [['list', '--json']],
  [['backup', 'now']],
  [['top', '--json', '--interval', '1']],
])('%j names the restored copies that a pattern leaves out', async (command) => {
  ledgers.set('team-a-copy', [])
  expect((await dbcluster(...command, '--match', 'team-*')).stderr).toMatch(/--copies.*: team-a-copy\n/)
  expect((await dbcluster(...command, '--match', 'team-*', '--copies')).stderr).toBe('')
})

test('the status of migrated databases takes one query, however many they are', async () => {
  await dbcluster('migrate', '.', '--match', '*')
  jest.restoreAllMocks()
  const { stdout } = await dbcluster('migrate', '.', '--match', '*', '--status')
  const paths = jest.mocked(fetch).mock.calls.map(([url]) => new URL(String(url)).pathname)
  expect(paths.filter((path) => path.endsWith('/query'))).toEqual(['/v1/databases/query'])
  expect(stdout).toContain('3 up to date')
})

test('a query warns of formulas in CSV, and in no other mode', async () => {
  const query = (mode: string) => dbcluster('query', 'SELECT note', '--match', 'team-*', '--mode', mode)
  expect(await query('csv')).toMatchObject({
    stdout: expect.stringContaining('team-a,=1+1\n'),
    stderr: expect.stringContaining('would compute 2 texts as a formula, such as "=1+1"'),
  })
  expect((await query('list')).stderr).toBe('')
})

test('the shell and a live query warn of formulas in CSV once', () => {
  const notes: string[] = []
  const results = new Results({ write: () => true }, { mode: 'csv' }, { write: (text) => notes.push(text) })
  for (const value of [-5, '@a', '=b']) results.printRows({ columns: ['a'], rows: [[value]] })
  expect(notes).toEqual([expect.stringContaining('1 text as a formula, such as "@a"')])
})
