import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Client } from '@dbcluster/client'
import { eventually, LAST_NODE, ofAnySize, startTestCluster, type TestCluster } from '@dbcluster/testkit'
import { afterAll, afterEach, beforeAll, expect, test } from '@jest/globals'
import type { Browser } from 'playwright-core'
import { byKeyboard } from '../suites/by-keyboard.js'
import { fleet } from '../suites/fleet.js'
import { launch, Tab, withChromium } from '../support/browser.js'
import { startOperatorDashboard } from '../support/operator.js'

const HTML = '<img src=x onerror=alert(1)><b>bold</b>'
const HISTORY = '#/databases/demo/shop/history'
const SERVES_HTTP = ['http.listen=127.0.0.1:0', 'http.processes=1']
const ORDERS = 60

withChromium('the history and branches in the dashboard, over real nodes', () => {
  const directory = mkdtempSync(join(tmpdir(), 'dashboard-history-'))
  const tabs: Tab[] = []
  let browser: Browser
  let cluster: TestCluster
  let client: Client
  let operator: Awaited<ReturnType<typeof startOperatorDashboard>>

  beforeAll(async () => {
    const keys = { writer: { app: 'demo', scope: 'write' }, other: { app: 'other', scope: 'admin' } } as const
    cluster = await startTestCluster(ofAnySize({ keys, sets: [`backup.directory=${directory}`, ...SERVES_HTTP] }))
    client = cluster.httpClient()
    ;[browser, operator] = await Promise.all([launch(), startOperatorDashboard(cluster.nodes[0]?.dataDir ?? '')])
    const shop = await client.database('shop')
    await shop.execute('CREATE TABLE orders (id INTEGER PRIMARY KEY, note TEXT)')
    await eventually('it has an image', async () => (await client.backups.of('shop')).some(({ image }) => image))
    for (let id = 1; id <= ORDERS; id++) await shop.execute('INSERT INTO orders VALUES (?, ?)', [id, `${HTML} ${id}`])
    await shop.transaction(["UPDATE orders SET note = 'lost' WHERE id = 1", 'DELETE FROM orders'])
    await eventually(
      'the store has the DELETE',
      async () => (await shop.history({ match: 'DELETE' })).entries.length > 0,
    )
  })
  afterEach(async () => {
    for (const tab of tabs.splice(0)) {
      await tab.page.close()
      expect(tab.faults).toEqual([])
    }
  })
  afterAll(async () => {
    await Promise.all([browser?.close(), operator?.stop()])
    await cluster?.stop()
    rmSync(directory, { recursive: true, force: true })
  })

  const openTab = async (hash: string, credential: string, { nodes } = cluster): Promise<Tab> => {
    const tab = await Tab.open(browser, `${nodes[0]?.url}/${hash}`)
    tabs.push(tab)
    await tab.signIn(credential)
    return tab
  }
  const ordersOf = async (name: string): Promise<unknown> =>
    (await (await client.database(name, { open: false })).query('SELECT count(*) FROM orders')).values[0]?.[0]
  const findDelete = async (tab: Tab): Promise<void> => {
    await tab.page.getByLabel('Search the statements').fill('delete')
    await tab.shows(/^1 write$/)
  }

  test('DELETE FROM orders is found, and undone in a new database', async () => {
    const tab = await openTab(HISTORY, cluster.key)
    await tab.shows(`${ORDERS} rows`)
    await tab.check('history')
    await findDelete(tab)
    await tab.button(/^Restore to just before this/).click()
    // The search has hidden the other write.
    await tab.shows('2 writes share this position')
    await tab.shows('UPDATE orders SET note = ?')
    await tab.check('history-restore')
    await tab.button('Restore').click()
    await tab.shows(`Restored 1 table with ${ORDERS} rows, as of`)
    await tab.shows(`1–50 of ${ORDERS}`)
    expect([await ordersOf('shop-restored'), await ordersOf('shop')]).toEqual([ORDERS, 0])
  })

  test('values appear only on request and stay text, and older writes are on the next page', async () => {
    const tab = await openTab(HISTORY, cluster.key)
    await tab.shows('50 writes')
    expect(await tab.page.locator('main').innerText()).not.toMatch(/bold|lost/)
    await tab.page.getByLabel('Show values').check()
    await tab.shows(`-- ${ORDERS}, '${HTML} ${ORDERS}'`)
    await tab.button('Older').click()
    await tab.shows(`-- 1, '${HTML} 1'`)
    expect(await tab.page.locator('img, b').count()).toBe(0)
    await tab.check('history-values')
    await tab.button('Newer').click()
    await tab.shows("SET note = 'lost'")
  })

  test('a key without admin learns what the history needs, and branches the present', async () => {
    const tab = await openTab(HISTORY, cluster.keys.writer ?? '')
    await tab.shows('The history needs an admin key')
    await tab.check('history-without-admin')
    await tab.page.getByRole('link', { name: 'Branches' }).click()
    await tab.button('Create branch').click()
    await tab.button('Create').click()
    await tab.shows(/^Branch of shop/)
    expect(await ordersOf('shop-branch')).toBe(0)
  })

  test('an operator branches from the past with an expiry, finds the branch, and keeps it', async () => {
    const tab = await Tab.open(browser, operator.link)
    tabs.push(tab)
    await tab.shows('Time to wake')
    await tab.go(HISTORY)
    await findDelete(tab)
    await tab.button(/^Branch from just before/).click()
    await tab.fill('Name of the branch', 'pr-17')
    await tab.page.getByLabel('Delete it').selectOption('After 1 day')
    await tab.button('Create').click()
    await tab.shows(/^Expires \d/)
    await tab.check('branch')
    expect(await ordersOf('pr-17')).toBe(ORDERS)
    await tab.page.getByRole('link', { name: 'shop', exact: true }).click()
    await tab.shows('1–2 of 2')
    expect((await tab.cells()).map(([name, , expires]) => [name, expires])).toEqual([
      ['demo / pr-17', expect.stringMatching(/\d{4}, /)],
      ['demo / shop-branch', 'never'],
    ])
    await tab.check('branches')
    await tab.page.getByRole('link', { name: 'pr-17' }).click()
    await tab.button('Change settings').click()
    await tab.fill('Expires', '')
    await tab.button('Save').click()
    await tab.shows('The settings are saved')
    expect(await (await client.database('pr-17')).settings()).toMatchObject({ expiresAt: null })
  })

  test('the DELETE is undone in place after the name is typed', async () => {
    const tab = await openTab(HISTORY, cluster.key)
    await findDelete(tab)
    await tab.button(/^Restore to just before this/).click()
    await tab.page.getByLabel('Replace shop instead').check()
    expect(await tab.button('Restore').isDisabled()).toBe(true)
    await tab.fill('Type shop to confirm', 'shop')
    await tab.button('Restore').click()
    await tab.shows(`1–50 of ${ORDERS}`)
    expect(await ordersOf('shop')).toBe(ORDERS)
  })

  test('a branch is promoted after the name of its source is typed', async () => {
    await (await client.database('pr-17')).execute('DELETE FROM orders WHERE id > 3')
    const tab = await openTab('#/databases/demo/shop/branches', cluster.key)
    await tab.button('Promote pr-17').click()
    await tab.shows('Nothing is merged')
    expect(await tab.button('Promote').isDisabled()).toBe(true)
    await tab.fill('Type shop to confirm', 'shop')
    await tab.page.getByLabel('Drop the writes to shop').check()
    await tab.check('promote')
    await tab.button('Promote').click()
    await tab.shows('shop holds the rows of pr-17')
    await tab.shows('1–3 of 3')
    expect([await ordersOf('shop'), await ordersOf('pr-17')]).toEqual([3, 3])
  })

  test('a database is created from a template, with a label and a limit', async () => {
    const tab = await openTab('#/databases', cluster.key)
    await tab.button('Create database').click()
    await tab.fill('Name', 'acme')
    await tab.fill('Template', 'shop')
    await tab.fill('Size limit', '1MiB')
    await tab.fill('Labels, one key=text per line', 'plan=pro')
    await tab.check('from-template')
    await tab.button('Create').click()
    await tab.shows('acme is created')
    expect(await ordersOf('acme')).toBe(await ordersOf('shop'))
    const settings = await (await client.database('acme')).settings()
    expect(settings).toMatchObject({ maxSize: 2 ** 20, labels: { plan: 'pro' } })
  })

  test('an operator sees the jobs and why one failed, and stops an import', async () => {
    await expect(client.databases.import('broken', 'CREATE TABLE t (a); INSERT INTO u VALUES (1);')).rejects.toThrow()
    const tab = await Tab.open(browser, operator.link)
    tabs.push(tab)
    await tab.page.getByRole('link', { name: 'Jobs' }).click()
    await tab.shows('Promotion of pr-17')
    await tab.shows('no such table')
    const { job = '' } = await cluster.ask(LAST_NODE, { op: 'import', database: 'never' })
    await tab.shows('Running: receiving')
    await tab.check('jobs')
    await tab.page.setViewportSize({ width: 390, height: 860 })
    await tab.check('jobs-narrow')
    await tab.button('Stop the job of never').click()
    await tab.button('Stop').click()
    await tab.shows(/^Cancelled$/)
    expect(await client.jobs.get(job)).toMatchObject({ error: { message: 'the job was cancelled' } })
  })

  byKeyboard({ client: () => client, openTab: (hash) => openTab(hash, cluster.key) })
  fleet({
    client: () => client,
    keyOfOtherApp: () => cluster.keys.other ?? '',
    url: () => cluster.nodes[0]?.url ?? '',
    openTab: (hash) => openTab(hash, cluster.key),
    openAsOperator: async (hash) => {
      const tab = await Tab.open(browser, operator.link)
      tabs.push(tab)
      await tab.shows('Sign out')
      await tab.go(hash)
      return tab
    },
  })

  test('without a store, the tab says what to configure', async () => {
    const bare = await startTestCluster({ nodes: 1, gateway: false, sets: SERVES_HTTP })
    try {
      const tab = await openTab(HISTORY, bare.key, bare)
      await tab.shows('backup.directory')
      await tab.check('history-without-store')
    } finally {
      await bare.stop()
    }
  })
})
