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

/** An hour that has a label at each end of its time axis, long values, a peak above the present count, and only early wakes. */
const answerActivity = async ({ page }: Tab): Promise<void> => {
  const points = Array.from({ length: 61 }, (_, minute) => ({
    at: new Date(2030, 0, 31, 19, minute).toISOString(),
    seconds: minute < 60 ? 60 : 5,
    requests: 900_000,
    errors: 0,
    p50_ms: 1,
    p99_ms: 9,
    awake: 900,
    wakes: minute < 30 ? 1 : 0,
    wake_ms: minute < 30 ? 400 : null,
  }))
  await page.route('**/activity*', (route) => route.fulfill({ json: { step_seconds: 60, silent_nodes: [], points } }))
}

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

  test('the chart of awake databases ends with the count of the headline, and an old figure has its time', () =>
    withTab({ count: 10_000, width: 1_360 }, async (tab) => {
      await answerActivity(tab)
      await tab.signIn('any')
      const [, awake] = /(\d+) are awake/.exec(await tab.page.locator('.verdict p').innerText()) ?? []
      const heading = (title: string) => tab.page.locator('figcaption', { hasText: title })
      expect(await heading('Awake databases').locator('strong').innerText()).toBe(`${awake} now`)
      expect(await heading('Time to wake').innerText()).toMatch(/^Time to wake at \d\d:\d\d\s+400 ms$/)
      await tab.page.getByRole('img', { name: 'Awake databases' }).locator('.u-over').hover()
      await tab.shows('900 peak')
    }))

  test.each([1_360, 1_130, 390])('at %i pixels, no label of a chart is clipped', (width) =>
    withTab({ count: 0, width }, async (tab) => {
      const drawn = await tab.page.evaluateHandle(() => {
        const labels: { text: string; isWhole: boolean; isAtEnd: boolean }[] = []
        const { fillText } = CanvasRenderingContext2D.prototype
        CanvasRenderingContext2D.prototype.fillText = function (text, x, y) {
          const { actualBoundingBoxLeft: left, actualBoundingBoxRight: right } = this.measureText(text)
          const room = this.canvas.width - x - right
          labels.push({ text, isWhole: x >= left && room >= 0, isAtEnd: room < 5 })
          fillText.call(this, text, x, y)
        }
        return labels
      })
      await answerActivity(tab)
      await tab.signIn('any')
      await tab.page.waitForFunction((labels) => labels.filter(({ isAtEnd }) => isAtEnd).length >= 4, drawn)
      expect((await drawn.jsonValue()).filter(({ isWhole }) => !isWhole)).toEqual([])
      await tab.check(`${width}-labels`)
    }),
  )

  test('a database leads with Connect, and a default setting shows its value', () =>
    withTab({ count: 10_000, width: 1_360 }, async (tab) => {
      await tab.signIn('any')
      await tab.go(DATABASE)
      await tab.shows('Rows returned')
      expect(await tab.page.locator('main h2').allInnerTexts()).toEqual(['Connect', 'Usage', 'Settings', 'Replicas'])
      const figure = tab.page.locator('.stats div', { hasText: 'Sleeps after (default)' })
      await figure.getByText('15m').waitFor()
      await tab.button('Change settings').click()
      await tab.page.getByPlaceholder('15m (default)').waitFor()
      await tab.go('#/databases')
      await tab.button('Create database').click()
      await tab.page.getByPlaceholder('none (default)').waitFor()

      await tab.page.route('**/v1/network/status', (route) => route.fulfill({ json: { nodes: [] } }))
      await tab.go(DATABASE)
      await figure.getByText('not reported').waitFor()
    }))

  test('on a narrow screen, the editor lists hundreds of tables, and finds a column', () =>
    withTab({ count: 0, width: 390 }, async (tab) => {
      const tables = Array.from({ length: 600 }, (_, at) => ({
        name: `table_${599 - at}_${'long'.repeat(at % 20)}`,
        type: 'table',
        sql: '',
        columns: ['id', `only_in_${599 - at}`],
      }))
      await tab.page.route('**/v1/database/schema*', (route) => route.fulfill({ json: { tables, meta: {} } }))
      await tab.signIn('any')
      await tab.go(`${DATABASE}/sql`)
      await tab.page.getByText('Tables 600').click()
      const lines = tab.page.getByRole('treeitem')
      await lines.first().press('End')
      expect([await lines.count(), await tab.focused()]).toEqual([600, 'table_599_'])
      await tab.check('many-tables')
      await tab.page.getByLabel('Find a table or column').fill('IN_599')
      await tab.page.getByRole('treeitem', { name: 'only_in_599' }).click()
      expect(await lines.allInnerTexts()).toEqual(['table_599_', 'only_in_599'])
      expect(await tab.page.getByRole('textbox', { name: 'SQL' }).innerText()).toBe('"only_in_599"')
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
