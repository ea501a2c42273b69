import { inTurn, PLAYS_ALL } from '@dbcluster/testkit'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import type { Browser } from 'playwright-core'
import { launch, Tab, withChromium } from '../support/browser.js'
import { serveRecorded } from '../support/recorded.js'

const DATABASE = '#/databases/shop/customer-00000'

/** Each view, and what shows that it has loaded: in an empty network, and in a full one. */
const VIEWS = [
  ['overview', '#/', 'No databases yet', 'Point at a cell'],
  ['databases', '#/databases', 'No databases yet', '1–50 of 10,000'],
  ['nodes', '#/nodes', 'of 8 cores', 'of 8 cores'],
  ['capacity', '#/capacity', 'ends first', 'ends first'],
  ['keys', '#/keys', 'No keys were created yet', 'Revoked'],
  ['about', DATABASE, 'Rows returned', 'Rows returned'],
  ['rows', `${DATABASE}/rows`, 'No tables yet', '1–12 of 12'],
  ['sql', `${DATABASE}/sql`, 'Ctrl+Enter', 'Ctrl+Enter'],
  ['queries', `${DATABASE}/queries`, 'No statements yet', 'INSERT INTO orders'],
  ['history', `${DATABASE}/history`, 'No writes yet', '4,112 rows'],
  ['branches', `${DATABASE}/branches`, 'No branches', '1–3 of 3'],
  ['backups', `${DATABASE}/backups`, 'No backups yet', 'Restore'],
] as const

/** CI sees the empty pages only narrow, where they have less room. */
const CASES = [0, 10_000].flatMap((count) => [1_360, 390].map((width) => ({ count, width }))).slice(PLAYS_ALL ? 0 : 1)

// DBCLUSTER_SCREENSHOTS=DIR keeps a picture of each.
withChromium('the pages over recorded answers', () => {
  let browser: Browser
  beforeAll(async () => {
    browser = await launch()
  })
  afterAll(() => browser.close())

  const withTab = async ({ count, width }: (typeof CASES)[number], use: (tab: Tab) => Promise<void>): Promise<void> => {
    const server = await serveRecorded(count)
    const tab = await Tab.open(browser, server.url, { viewport: { width, height: 860 } })
    await use(tab).finally(() => tab.page.close().then(server.close))
  }

  test.each(CASES)('with $count databases at $width pixels, each is accessible and fits, light and dark', (given) =>
    withTab(given, async (tab) => {
      const check = async (view: string): Promise<void> => {
        for (const colorScheme of inTurn(['light', 'dark'] as const, CASES.indexOf(given))) {
          await tab.page.emulateMedia({ colorScheme })
          await tab.check(`${given.count}-${given.width}-${colorScheme}-${view}`)
        }
      }
      await tab.shows('API key or JWT')
      await check('sign-in')
      await tab.signIn('any')
      for (const [view, address, empty, full] of VIEWS) {
        await tab.go(address)
        await tab.shows(given.count === 0 ? empty : full)
        if (view === 'overview') await tab.shows('Time to wake')
        if (view === 'sql' && given.count > 0) {
          await tab.runSql(
            "SELECT id, email, total FROM orders WHERE status = 'new';\nEXPLAIN QUERY PLAN SELECT * FROM open_orders",
          )
          await tab.shows('2 statements done.')
        }
        await check(view)
        if (view === 'history' && given.count > 0) {
          for (const name of ['Restore to just before this: 1.0.5812', 'Branch from just before 1.0.5812']) {
            await tab.button(name).click()
            await tab.shows('2 writes share this position')
            await check(`history-${name.split(' ')[0]}`)
            await tab.page.keyboard.press('Escape')
          }
        }
        if (view !== 'rows' || given.count === 0) continue
        await tab.button('Edit row 4').click()
        await tab.shows('Edit a row of orders')
        await check('row')
        await tab.page.keyboard.press('Escape')
      }
    }),
  )

  test('10,000 databases add no elements to the map or the list, and the keyboard finds a database on the map', () =>
    withTab({ count: 10_000, width: 1_360 }, async (tab) => {
      const elements = (): Promise<number> => tab.page.locator('*').count()
      await tab.signIn('any')
      await tab.page.getByRole('application', { name: 'Replicas on db1' }).press('ArrowRight')
      await tab.shows('customer-00000 leads on db1, awake on db2, awake on db4')
      expect(await tab.page.locator('.ring').count()).toBe(3)
      expect(await elements()).toBeLessThan(600)
      await tab.page.keyboard.press('Enter')
      await tab.shows('Why it is awake')

      await tab.go('#/databases')
      await tab.button('Next').click()
      await tab.shows('51–100 of 10,000')
      expect(await elements()).toBeLessThan(1_500)
      await tab.page.getByLabel('Search by name').pressSequentially('0999')
      await tab.shows('1–11 of 11')
      await tab.page.getByLabel('Search by name').fill('plan=pro')
      await tab.shows('1–50 of 1,000')
      await tab.check('labels')

      await tab.go('#/databases?filter=deleted')
      await tab.button('Next').click()
      await tab.shows('old-customer-00050')
      await tab.button('Previous').click()
      await tab.shows('old-customer-00049')
      expect(await elements()).toBeLessThan(1_500)
    }))

  test('typing over a selection that the browser has just made breaks no policy', () =>
    withTab({ count: 0, width: 1_360 }, async (tab) => {
      await tab.signIn('any')
      await tab.go(`${DATABASE}/sql`)
      const editor = tab.page.getByRole('textbox', { name: 'SQL' })
      for (let round = 0; round < 10; round++) await editor.fill(`SELECT 'a', ${round}`)
      expect([await editor.textContent(), tab.faults]).toEqual(["SELECT 'a', 9", []])
    }))

  test('the first view transfers at most 100 KB, without the editor', () =>
    withTab({ count: 0, width: 1_360 }, async (tab) => {
      await tab.signIn('any')
      await tab.shows('Time to wake')
      const sizes = await tab.page.evaluate(() =>
        ['navigation', 'resource'].flatMap((type) =>
          (performance.getEntriesByType(type) as PerformanceResourceTiming[]).map(
            ({ encodedBodySize }) => encodedBodySize,
          ),
        ),
      )
      const bytes = sizes.reduce((sum, size) => sum + size)
      expect(bytes).toBeGreaterThan(30_000)
      expect(bytes).toBeLessThan(100_000)
    }))
})
