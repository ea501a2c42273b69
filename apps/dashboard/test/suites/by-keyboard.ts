import type { Client, Database } from '@dbcluster/client'
import { eventually } from '@dbcluster/testkit'
import { beforeAll, describe, expect, test } from '@jest/globals'
import type { Tab } from '../support/browser.js'

const HTML = '<img src=x onerror=alert(1)>'
const STORE = '#/databases/demo/store'
const BIG = 9007199254740993n

/** What the tests take from the file that owns the cluster. It needs a backup store. */
interface Setting {
  client(): Client
  openTab(hash: string): Promise<Tab>
}

/** The grid, the filters, the previews and the comparisons. No test here uses the mouse. */
export const byKeyboard = ({ client, openTab }: Setting): void =>
  describe('by keyboard alone', () => {
    let store: Database
    const cellOf = async (column: string, id: number): Promise<unknown> =>
      (await store.query(`SELECT ${column} FROM orders WHERE id = ${id}`)).values[0]?.[0]

    beforeAll(async () => {
      store = await client().database('store')
      await store.transaction([
        'CREATE TABLE customers (region TEXT, number INTEGER, name TEXT, PRIMARY KEY (region, number))',
        `CREATE TABLE orders (id INTEGER PRIMARY KEY, region TEXT, customer INTEGER, note TEXT, total REAL, extra,
          FOREIGN KEY (region, customer) REFERENCES customers)`,
        `INSERT INTO customers VALUES ('eu', ${BIG}, 'Ada'), ('eu', ${BIG - 1n}, 'Bob'), ('us', ${BIG}, 'Cy')`,
        `INSERT INTO orders WITH n(i) AS (SELECT 10 UNION ALL SELECT i + 1 FROM n LIMIT 80)
          SELECT i, 'eu', ${BIG}, 'Order number ' || i, i * 1.25, iif(i = 12, 'two' || char(10) || 'lines', NULL) FROM n`,
      ])
    })

    test('the grid is one Tab stop, its header stays, and a cell is edited with its type', async () => {
      const tab = await openTab(`${STORE}/rows?table=orders`)
      await tab.shows('1–50 of 80')
      await tab.reach('Skip to the content', 'Shift+Tab')
      await tab.press('Enter', 'ArrowRight')
      expect(await tab.focused()).toBe('10')
      await tab.press('Tab')
      expect(await tab.focused()).toBe('Next')
      await tab.press('Shift+Tab', 'Control+End', 'Home', 'ArrowRight', 'PageUp')
      expect(await tab.focused()).toBe('49')
      const [sheet, head] = await Promise.all(
        ['.sheet', 'th:last-child'].map((one) => tab.page.locator(one).boundingBox()),
      )
      expect(head?.y).toBe(sheet?.y)

      await tab.press('Control+Home', 'End')
      await tab.type('-9223372036854775808')
      await tab.press('Tab', 'n', 'Enter')
      await tab.shows('extra is saved')
      expect(await cellOf('extra', 10)).toBe(-(2n ** 63n))
      await tab.press('ArrowLeft', 'Enter')
      await tab.type('many', 'Enter')
      await tab.shows('The value of total is "many"')
      await tab.checkNarrow('cell-refused')
      await tab.press('Escape', 'ArrowLeft', 'F2')
      await tab.type(HTML, 'Enter')
      await tab.shows(HTML)
      expect([await cellOf('note', 10), await cellOf('total', 10)]).toEqual([HTML, 12.5])
      expect(await tab.page.locator('img').count()).toBe(0)

      await tab.press('End', 'ArrowDown', 'ArrowDown', 'Enter')
      await tab.shows('Its row of customers')
      expect(await tab.focused()).toBe('extra')
      await tab.press('Escape', 'Control+Home', 'ArrowUp', 'ArrowRight', 'Enter')
      await tab.page.locator('th[aria-sort=ascending]').waitFor()
      await tab.press('Enter')
      await tab.shows('Order number 89')
    })

    test('writes of others leave an edit in its place, and a save overwrites none of them', async () => {
      const tab = await openTab(`${STORE}/rows?table=orders`)
      await tab.shows('1–50 of 80')
      await tab.press('ArrowDown', 'End', 'ArrowLeft', 'ArrowLeft')
      await tab.type('mi')
      await store.transaction(['INSERT INTO orders (id) VALUES (1)', 'UPDATE orders SET total = 777 WHERE id = 11'])
      await tab.shows('777')
      await tab.type('ne')
      await tab.press('Enter')
      // For the page, this could be a new row that has taken the rowid.
      await tab.shows('Check the row, and save again')
      expect(await cellOf('note', 11)).not.toBe('mine')
      await tab.press('Enter')
      await tab.shows('1–50 of 81')
      await tab.shows('mine')
      expect([await cellOf('note', 11), await cellOf('total', 11), await tab.focused()]).toEqual(['mine', 777, 'mine'])

      await tab.type('again')
      await store.execute("UPDATE orders SET note = 'theirs' WHERE id = 11")
      await tab.shows('Somebody has changed it to theirs')
      await tab.press('Enter')
      await tab.shows('Nothing was changed')
      await store.execute('DELETE FROM orders WHERE id = 11')
      await tab.shows('Its row is no longer on this page')
      expect(await tab.page.getByLabel('Value of note').inputValue()).toBe('again')
      await tab.press('Escape')
      await tab.shows('1–50 of 80')
      expect(await tab.focused()).toBe('Order number 12')
    })

    test('a foreign key of two columns leads to its row, and back to the rows that refer to it', async () => {
      const tab = await openTab(`${STORE}/rows?table=orders`)
      await tab.shows('1–50 of 80')
      await tab.press('ArrowDown', 'ArrowRight', 'ArrowRight', 'ArrowRight')
      await tab.press('Alt+Enter')
      await tab.shows('1–1 of 1')
      expect(await tab.cells()).toEqual([['', 'eu', String(BIG), 'Ada']])
      await tab.checkNarrow('followed')
      await tab.press('Enter')
      await tab.reach('Rows of orders (region, customer)')
      await tab.press('Enter')
      await tab.shows('1–50 of 79')
      await tab.go(`${STORE}/rows?table=orders&where=nonsense`)
      await tab.shows('does not fit the columns of orders')
    })

    test('the history is filtered by time and by rows, and a typed time is previewed and restored', async () => {
      await eventually('it has an image', async () => (await client().backups.of('store')).some(({ image }) => image))
      await store.execute('UPDATE orders SET extra = 1 WHERE id < 14')
      const kept = (await store.history({ limit: 1 })).entries[0]?.time ?? ''
      await store.execute('UPDATE orders SET extra = 2 WHERE id = 1')
      await store.execute('DELETE FROM orders WHERE id >= 20')
      const tab = await openTab(`${STORE}/history`)
      await tab.shows('70 rows')
      await tab.reach('From')
      await tab.type('yesterday', 'Enter')
      await tab.shows('"yesterday" is no time')
      await tab.press('Control+A')
      await tab.type(kept, 'Enter')
      await tab.shows(/^3 writes$/)
      await tab.press('Tab', 'Tab')
      await tab.type('4', 'Enter')
      await tab.shows(/^2 writes$/)
      await tab.checkNarrow('history-filtered')
      await tab.press('Shift+Tab')
      await tab.type(kept, 'Enter')
      await tab.shows(/^1 write$/)

      await tab.reach('Restore to a time', 'Shift+Tab')
      await tab.press('Enter')
      await tab.type('2001-01-01 10:00')
      await tab.page.getByRole('alert').waitFor()
      expect(await tab.button('Restore').isDisabled()).toBe(true)
      await tab.press('Control+A')
      await tab.type(kept)
      await tab.shows('Left out: 2 writes of 71 rows')
      await tab.checkNarrow('restore-to-time')
      await tab.press('Enter')
      await tab.shows('Restored 2 tables with 83 rows')
    })

    test('the schema of a branch is compared with its source, also before a promotion', async () => {
      await store.branch('store-next')
      const tab = await openTab(`${STORE}-next`)
      await tab.reach('Compare schema of store-next')
      await tab.press('Enter')
      await tab.shows('The schemas are the same')
      await (await client().database('store-next')).transaction([
        `ALTER TABLE orders ADD COLUMN "${HTML}" TEXT`,
        'ALTER TABLE orders DROP COLUMN extra',
        'CREATE INDEX by_note ON orders (note)',
      ])
      await tab.go(`${STORE}/branches`)
      await tab.reach('Promote store-next')
      await tab.checkNarrow('branches-compare')
      await tab.press('Enter')
      await tab.shows('2 differences')
      expect(await tab.page.locator('.diff :is(ins, del)').allTextContents()).toEqual([
        '-   extra',
        `+   "${HTML}" TEXT`,
        '+ CREATE INDEX by_note ON orders (note)',
      ])
      await tab.checkNarrow('promote-diff')
    })

    test('top queries are sorted by a figure, and each leads to its plan', async () => {
      const restored = await client().database('store-restored')
      await restored.query('SELECT sum(a.total * b.total) FROM orders a, orders b, orders c, customers')
      for (let id = 0; id < 5; id++) await restored.query('SELECT note FROM orders WHERE id = ?', [id])
      const tab = await openTab(`${STORE}-restored/queries`)
      await tab.reach('Plan')
      await tab.checkNarrow('queries')
      await tab.press('Enter')
      await tab.shows(/^SCAN a/)
      await tab.checkNarrow('query-plan')
      await tab.press('Escape')
      await tab.reach('Count', 'Shift+Tab')
      await tab.press('Enter')
      await tab.page.locator('tbody tr:first-child', { hasText: 'SELECT note' }).waitFor()
    })

    test('keys are found by name, by database, and by the whole key, which stays out of the address', async () => {
      const { key } = await client().keys.create({ name: `Billing ${HTML}` })
      await client().keys.create({ name: 'Storefront', database: 'store' })
      const tab = await openTab('#/keys')
      await tab.shows('1–2 of 2')
      await tab.checkNarrow('keys')
      await tab.reach('Search the keys')
      for (const [text, found, other] of [
        ['BILL', 'Billing', 'Storefront'],
        ['store write', 'Storefront', 'Billing'],
        [key, 'Billing', 'Storefront'],
      ] as const) {
        await tab.press('Control+A')
        await tab.type(text)
        await tab.page.locator('tbody', { hasText: found, hasNotText: other }).waitFor()
      }
      expect(tab.page.url()).toMatch(/#\/keys$/)
    })

    test('the editor lists the tables, follows its own changes, and inserts names in quotes', async () => {
      const tab = await openTab(`${STORE}/sql`)
      const lines = tab.page.getByRole('treeitem')
      await lines.first().waitFor()
      const [name, quoted] = [`a "b". ${HTML}`, `"a ""b"". ${HTML}"`]
      // The list also follows a script that fails later.
      await tab.runSql(
        `CREATE TABLE ${quoted} (id, "order"); INSERT INTO ${quoted} VALUES (1, 'found'); SELECT nothing`,
      )
      await lines.nth(2).waitFor()
      expect(await lines.allTextContents()).toEqual([name, 'customers', 'orders'])
      await tab.typeSql('SELECT')
      await tab.reach('Find a table or column')
      await tab.press('Tab', 'ArrowRight')
      await lines.nth(4).waitFor()
      await tab.press('ArrowRight', 'ArrowDown', 'Enter')
      await tab.type(' FROM')
      await tab.press('Escape')
      await tab.reach('order')
      await tab.press('ArrowLeft', 'Enter', 'Control+Enter')
      await tab.shows('1 statement done.')
      expect(await tab.page.getByRole('textbox', { name: 'SQL' }).innerText()).toBe(`SELECT "order" FROM ${quoted}`)
      expect([await tab.cells(), await tab.page.locator('img:not(.cm-widgetBuffer)').count()]).toEqual([[['found']], 0])
      await tab.checkNarrow('table-list')
      await tab.runSql(`DROP TABLE ${quoted}`)
      await lines.nth(2).waitFor({ state: 'detached' })
    })

    test('a token is made for one database', async () => {
      const tab = await openTab(STORE)
      await tab.reach('Create token')
      await tab.press('Enter')
      await tab.reach('Create')
      await tab.press('Enter')
      await tab.shows('Your token')
      const headers = { authorization: `Bearer ${await tab.page.locator('dialog pre').innerText()}` }
      const who = await fetch(new URL('/v1/whoami', tab.page.url()), { headers })
      expect(await who.json()).toMatchObject({ scope: 'read', databases: ['store'] })
      await tab.checkNarrow('token')
    })
  })
