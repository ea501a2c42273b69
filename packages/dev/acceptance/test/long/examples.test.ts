import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { eventually, REPOSITORY, startTestCluster, type TestCluster } from '@dbcluster/testkit'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { chromium } from 'playwright-core'
import { Example } from '../support/example.js'
import { killAll, leaderOf, nodeAt } from '../support/placement.js'

const EXAMPLES = join(REPOSITORY, 'docs/examples')
/** Those in JavaScript. other-languages.test.ts runs the rest. */
const NAMES = readdirSync(EXAMPLES).filter((name) => existsSync(join(EXAMPLES, name, 'package.json')))

let cluster: TestCluster
const examples = new Map<string, Example>()
beforeAll(async () => {
  cluster = await startTestCluster({ gatewaySets: ['gateway.cors_origins=*'] })
  const install = (name: string): Promise<Example> => Example.install(cluster, name, cluster.gateway.url)
  await Promise.all(NAMES.map(async (name) => examples.set(name, await install(name))))
})
afterAll(() => cluster?.stop())

const exampleOf = (name: string): Example => {
  const example = examples.get(name)
  if (example === undefined) throw new Error(`there is no example ${name}`)
  return example
}

test.each([
  ['node', '3 passengers have a seat\n'],
  ['kysely', 'sold Emma\n2 of Emma\n1 of Ulysses\n'],
  ['vectors', 'kimchi at 0.04\nchili con carne at 0.07\n'],
  ['prisma', 'Jane Austen wrote Emma (1815) and Persuasion\n'],
])('%s', async (name, output) => {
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

test('browser, in Chromium', async () => {
  const url = await exampleOf('browser').serve()
  const executablePath = process.env.DBCLUSTER_CHROMIUM ?? '/usr/bin/chromium'
  const browser = await chromium.launch({ executablePath, args: ['--no-sandbox', '--disable-gpu'] })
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
