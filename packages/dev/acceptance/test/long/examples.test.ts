import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { eventually, inTurn, startTestCluster, type TestCluster } from '@dbcluster/testkit'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { DatabaseSync } from '@photostructure/sqlite'
import { chromium, type Page } from 'playwright-core'
import { runCommand } from '../support/command.js'
import { Example } from '../support/example.js'
import { killAll, leaderOf, nodeAt } from '../support/placement.js'

/** Each prints its result and ends. */
const SCRIPTS = inTurn([
  ['node', '3 passengers have a seat\n'],
  ['kysely', 'sold Emma\n2 of Emma\n1 of Ulysses\n'],
  ['vectors', 'kimchi at 0.04\nchili con carne at 0.07\n'],
  ['embedded-replica', '1 at the start\n2 after my write\n2 after their write\n3 after a sync\n'],
  ['prisma', 'Jane Austen wrote Emma (1815) and Persuasion\n'],
] as const)
/** Examples in JavaScript. other-languages.test.ts runs the rest. */
const NAMES = [...SCRIPTS.map(([name]) => name), 'drizzle', 'hono', 'browser', 'customers']

let cluster: TestCluster
const examples = new Map<string, Example>()
beforeAll(async () => {
  cluster = await startTestCluster({ gatewaySets: ['gateway.cors_origins=*'] })
  const install = (name: string): Promise<Example> => Example.install(cluster, name, cluster.gateway.url)
  await Promise.all(NAMES.map(async (name) => examples.set(name, await install(name))))
})
afterAll(() => {
  for (const example of examples.values()) example.stop()
  return cluster?.stop()
})

const exampleOf = (name: string): Example => {
  const example = examples.get(name)
  if (example === undefined) throw new Error(`there is no example ${name}`)
  return example
}

test.each(SCRIPTS)('%s', async (name, output) => {
  expect(await exampleOf(name).run()).toContain(output)
})

test('drizzle, whose second migration makes a parent table anew, and whose leader is killed', async () => {
  const example = exampleOf('drizzle')
  const journal = join(example.directory, 'migrations/meta/_journal.json')
  const all = readFileSync(journal, 'utf8')
  const { entries, ...about } = JSON.parse(all)
  writeFileSync(journal, JSON.stringify({ ...about, entries: entries.slice(0, 1) }))
  expect(await example.run()).toBe('Ann has 70\nBob has 130\ntogether 200\n')
  writeFileSync(journal, all)
  // The accounts are still there: else they would begin with 100 again.
  expect(await example.run()).toBe('Ann has 40\nBob has 160\ntogether 200\n')

  const leader = await leaderOf(cluster, 0, 'drizzle')
  const other = (leader + 1) % cluster.nodes.length
  const balance = async (): Promise<unknown> => {
    const statement = { sql: 'SELECT balance FROM accounts WHERE id = 1' }
    return (await cluster.ask(other, { op: 'query', database: 'drizzle', statement })).rows[0]?.[0]
  }
  const running = example.run('200')
  await eventually('money moves', async () => (await balance()) === 10)
  await killAll(nodeAt(cluster, leader))
  expect(await running).toMatch(/together 200\n$/)
  await nodeAt(cluster, leader).start()
})

test('hono, with a database for each customer', async () => {
  const url = await exampleOf('hono').serve()
  const post = (customer: string, body: string): Promise<Response> =>
    fetch(`${url}${customer}/notes`, { method: 'POST', body })
  expect(await (await post('ann', 'buy milk')).json()).toEqual({ id: 1, text: 'buy milk' })
  await post('bob', 'sell milk')
  expect(await (await fetch(`${url}ann/notes`)).json()).toEqual([{ id: 1, text: 'buy milk' }])
  const { databases } = await cluster.ask(0, { op: 'list' })
  expect(databases).toEqual(expect.arrayContaining(['customer-ann', 'customer-bob']))
})

const launch = () =>
  chromium.launch({
    executablePath:
      process.env.DBCLUSTER_CHROMIUM ?? ['/usr/bin/chromium-headless-shell'].find(existsSync) ?? '/usr/bin/chromium',
    args: ['--no-sandbox', '--disable-gpu'],
  })

test('browser, in Chromium', async () => {
  const url = await exampleOf('browser').serve()
  const browser = await launch()
  try {
    const page = await browser.newPage()
    await page.goto(url)
    for (const name of ['Ann', 'Bob <b>']) {
      await page.getByLabel('Your name').fill(name)
      await page.getByRole('button', { name: 'Sign' }).click()
      await page.getByRole('listitem').filter({ hasText: name }).waitFor()
    }
    await page.reload()
    await page.getByRole('listitem').last().waitFor()
    expect(await page.getByRole('listitem').allTextContents()).toEqual(['Ann', 'Bob <b>'])
  } finally {
    await browser.close()
  }
})

test('customers, from the sign-up to the erasure, as the tutorial has it', async () => {
  const example = exampleOf('customers')
  const dbcluster = async (...args: readonly string[]): Promise<string> => {
    const init = { directory: example.directory, variables: { DBCLUSTER_API_KEY: cluster.key } }
    const { code, stdout, stderr } = await runCommand(init, [...args, '--url', cluster.gateway.url])
    if (code !== 0) throw new Error(stderr)
    return stdout
  }
  const countOpenTodos = async (): Promise<readonly string[]> => {
    await dbcluster('db', 'collect', '--into', 'todos.db', '--match', 'team-*', 'SELECT title, done FROM todos')
    const file = new DatabaseSync(join(example.directory, 'todos.db'))
    const sql = 'SELECT title, count(DISTINCT database) FROM rows WHERE NOT done GROUP BY 1 ORDER BY 2 DESC, 1'
    const rows = file.prepare(sql).all()
    file.close()
    return rows.map((row) => Object.values(row).join('|'))
  }
  await cluster.settled()
  await dbcluster('db', 'create', 'template')
  await dbcluster('migrate', 'migrations', 'template')
  const url = await example.serve()
  const browser = await launch()
  try {
    const signUp = async (name: string): Promise<Page> => {
      const page = await (await browser.newContext()).newPage()
      page.setDefaultTimeout(120_000)
      await page.goto(url)
      await page.getByLabel('Team').fill(name)
      await page.getByRole('button', { name: 'Sign up' }).click()
      return page
    }
    const todosOf = async (page: Page, last: string): Promise<readonly string[]> => {
      await page.getByRole('listitem').filter({ hasText: last }).waitFor()
      return page.getByRole('listitem').allTextContents()
    }
    const ann = await signUp('acme')
    await todosOf(ann, 'Add a to-do')
    await (await signUp('acme')).getByText('Another team has this name.').waitFor()

    const otherTab = await ann.context().newPage()
    await otherTab.goto(url)
    await todosOf(otherTab, 'Add a to-do')
    let requests = 0
    await ann.route('**/v1/database/exec', async (route) => {
      const response = await route.fetch()
      await (++requests === 1 ? route.abort() : route.fulfill({ response }))
    })
    await ann.getByLabel('To-do', { exact: true }).fill('Buy <milk>')
    await ann.getByRole('button', { name: 'Add' }).click()
    await eventually('the write is repeated', () => requests === 2)
    expect(await todosOf(otherTab, 'milk')).toEqual(['Add a to-do', 'Buy <milk>'])

    writeFileSync(join(example.directory, 'migrations/0002_due.sql'), 'ALTER TABLE todos ADD COLUMN due TEXT;')
    await dbcluster('migrate', 'migrations', '--match', 'team-*', '--match', 'template')
    expect(await dbcluster('db', 'query', '--match', 'team-*', 'SELECT count(*), max(due) FROM todos')).toBe(
      'team-acme|2|\n',
    )
    expect(await eventually('none is behind', () => example.runScript('report'))).toBe('up to date: 1\n')
    await dbcluster('db', 'create', 'team-globex', '--from', 'template')
    await dbcluster('db', 'shell', 'team-globex', "INSERT INTO todos (title) VALUES ('Buy <milk>'), ('Call Bob')")
    expect(await countOpenTodos()).toEqual(['Add a to-do|2', 'Buy <milk>|2', 'Call Bob|1'])
    await dbcluster('db', 'branch', 'team-acme', 'support-case', '--no-wake')

    const [cookie] = await ann.context().cookies()
    ann.on('dialog', (dialog) => void dialog.accept())
    await Promise.all([ann.waitForResponse('**/team'), ann.getByRole('button', { name: 'Erase the team' }).click()])
    await otherTab.getByRole('button', { name: 'Sign up' }).waitFor()
    await ann.getByText('All is erased.').waitFor()
    expect((await cluster.ask(0, { op: 'list' })).databases).not.toContain('support-case')
    expect(await countOpenTodos()).toEqual(['Add a to-do|1', 'Buy <milk>|1', 'Call Bob|1'])
    expect(await todosOf(await signUp('acme'), 'Add a to-do')).toEqual(['Add a to-do'])
    expect((await fetch(`${url}token`, { headers: { cookie: `key=${cookie?.value}` } })).status).toBe(401)
  } finally {
    await browser.close()
  }
})
