import { type Client, createClient, prepareMigrations } from '@dbcluster/client'
import { eventually } from '@dbcluster/testkit'
import { beforeAll, describe, expect, test } from '@jest/globals'
import type { Tab } from '../support/browser.js'

const HTML = '<img src=x onerror=alert(1)>'
const ADA = '#/databases/demo/crm-ada'
const FIRST = {
  '1_notes.sql': `CREATE TABLE notes (id INTEGER PRIMARY KEY, body TEXT); INSERT INTO notes VALUES (1, '${HTML}')`,
}
const BOTH = { ...FIRST, '2_tags.sql': 'ALTER TABLE notes ADD COLUMN tag TEXT' }

/** What the tests take from the file that owns the cluster. It needs a backup store. */
interface Setting {
  client(): Client
  url(): string
  keyOfOtherApp(): string
  openTab(hash: string): Promise<Tab>
  openAsOperator(hash: string): Promise<Tab>
}

/** A template with two customers, from a migration to an erasure. Each test goes on from the one before. */
export const fleet = ({ client, url, keyOfOtherApp, openTab, openAsOperator }: Setting): void =>
  describe('a fleet, by keyboard', () => {
    const migrate = async (name: string, files: Record<string, string>, by = client()): Promise<unknown> =>
      (await prepareMigrations(files)).apply(await by.database(name))
    let deployer: Client

    beforeAll(async () => {
      await migrate('crm-model', FIRST)
      for (const name of ['crm-ada', 'crm-bob']) await client().databases.create(name, { from: 'crm-model' })
      await (await client().database('crm-bob')).branch('crm-bob-test')
      await migrate('crm-model', BOTH)
      // An operator sees both apps, and no page may mix them.
      const other = createClient({ url: url(), apiKey: keyOfOtherApp() })
      await other.databases.create('crm-ada')
      await other.keys.create({ database: 'crm-ada' })
    })

    test("a key from a database's tab ends with it, and About shows the log of its embedded replica", async () => {
      const tab = await openAsOperator(`${ADA}/keys`)
      await tab.shows('No key names crm-ada')
      await tab.reach('Create key')
      await tab.press('Enter')
      await tab.shows('The database must exist')
      await tab.type(HTML, 'Tab', 'w')
      await tab.check('database-key')
      await tab.press('Tab', 'Enter')
      const apiKey = await tab.page.locator('dialog pre').innerText()
      await tab.press('Escape')
      await tab.shows('crm-ada; ends with it')
      await tab.checkNarrow('database-keys')

      await tab.go(ADA)
      await tab.shows('On disk')
      expect(await tab.page.getByText('Embedded replicas').count()).toBe(0)
      deployer = createClient({ url: url(), apiKey })
      const info = await fetch(`${url()}/db/crm-ada/info`, { headers: { authorization: `Bearer ${apiKey}` } })
      expect(info.status).toBe(200)
      await tab.shows(/^Embedded replicas sync from \S+, last at \d.+\. Their log of pages takes [\d.]+ KB\.$/)
      await tab.check('embedded')
    })

    test('Migrations shows who lacks what, and follows a migration', async () => {
      const tab = await openAsOperator('#/migrations?search=crm-*')
      await tab.shows('2 databases Behind')
      await tab.shows('2_tags')
      await tab.reach('Compare schema of crm-ada')
      await tab.press('Enter')
      await tab.shows('- tag TEXT')
      await migrate('crm-ada', BOTH, deployer)
      await tab.shows('1 database migrated in the last minute. Up to date: 1 of 2.')
      expect(await tab.page.getByRole('dialog').count()).toBe(1)
      await tab.press('Escape')
      await tab.checkNarrow('migrations')
      await tab.reach('Template')
      await tab.type('crm-bob', 'Enter')
      await tab.shows('2 databases Ahead')
      await tab.press('Tab', 'Tab', 'Space')
      await tab.shows('3 databases compared with crm-bob')
    })

    test('one read runs in the customers, counts failures apart, and can be stopped', async () => {
      const tab = await openAsOperator('#/query?search=crm-*')
      await tab.reach('Also templates, branches and restored copies')
      await tab.press('Tab')
      await tab.type('SELECT body, tag FROM notes', 'Control+Enter')
      await tab.shows('1 of 2 databases read, 1 failed.')
      await tab.shows('Templates left out: crm-model. Branches and restored copies left out: crm-bob-test.')
      await tab.shows('The result lacks 1 database.')
      await tab.shows('No such column: tag')
      expect(await tab.cells()).toEqual([['crm-ada', HTML, 'NULL']])
      await tab.checkNarrow('query-many')

      // Each page has three databases, and the second page is never answered.
      await tab.page.route('**/v1/databases/query', async (route) => {
        const body = route.request().postDataJSON()
        if (body.after === undefined) await route.continue({ postData: { ...body, limit: 3 } })
      })
      await tab.press('Shift+Tab', 'Space', 'Tab', 'Tab', 'Enter')
      await tab.shows('1 of 4 databases read, 2 failed.')
      await tab.press('Tab', 'Enter')
      await tab.shows('The query was stopped with 1 database to go.')
      expect(await tab.page.getByRole('alert').count()).toBe(0)
      await tab.page.unroute('**/v1/databases/query')
      expect(await tab.focused()).toBe('Continue')
      await tab.press('Enter')
      await tab.shows('2 of 4 databases read, 2 failed.')
      await tab.shows('2 rows')
      expect((await tab.cells()).map(([database]) => database)).toEqual(['crm-ada', 'crm-model'])
      await tab.runSql('DELETE FROM notes')
      await tab.page.getByRole('alert').waitFor()

      // This selection has a template, but no copy.
      await tab.fill('Databases', 'crm-*d*')
      await tab.page.getByLabel('Also templates').uncheck()
      await tab.runSql('SELECT 1')
      await tab.shows('1 of 1 database read.')
      await tab.shows('Templates left out: crm-model.')
    })

    test("the history has the key's name, a migration without its bookkeeping, and an edit in short", async () => {
      await migrate('crm-ada', {
        ...BOTH,
        '3_index.sql': 'PRAGMA foreign_keys = OFF; CREATE INDEX by_tag ON notes (tag)',
      })
      const tab = await openTab(`${ADA}/rows?table=notes`)
      await tab.shows('1–1 of 1')
      await tab.press('End')
      await tab.type('new', 'Enter')
      await tab.shows('tag is saved')
      const ada = await client().database('crm-ada')
      await eventually(
        'the store has the edit',
        async () => (await ada.history({ match: 'BINARY' })).entries.length > 0,
      )
      await tab.go(`${ADA}/history`)
      await tab.page.locator('.writes').getByText(HTML).waitFor()
      expect(await tab.page.locator('.writes code').allTextContents()).toEqual([
        'UPDATE notes SET tag = ? WHERE rowid = ?',
        'CREATE INDEX by_tag ON notes (tag)',
        BOTH['2_tags.sql'],
      ])
      await tab.reach('Show values')
      await tab.press('Space')
      await tab.shows("UPDATE notes SET tag = 'new' WHERE rowid = 1")
      await tab.shows("Migration '2_tags'")
      await tab.shows("Migration '3_index'")
      await tab.checkNarrow('history-plain')
      await tab.reach('Show the full SQL')
      await tab.press('Enter')
      await tab.shows('COLLATE BINARY')
      await tab.reach('Show its 3 writes to dbcluster_migrations')
      await tab.press('Enter')
      await tab.shows('UPDATE dbcluster_migrations')
    })

    test('an erasure takes the copies, and names the protected one that is left', async () => {
      await (await client().database('crm-bob')).branch('crm-bob-kept')
      await (await client().database('crm-bob-kept')).changeSettings({ protected: true })
      const tab = await openTab('#/databases/demo/crm-bob')
      await tab.reach('Delete')
      await tab.press('Enter')
      await tab.reach('Also erase its backups and history')
      await tab.press('Space', 'Tab', 'Space', 'Tab')
      await tab.check('erase')
      await tab.type('crm-bob', 'Enter')
      await tab.shows('The copy crm-bob-kept still has its rows.')
      await tab.shows('Erased with it: crm-bob-test.')
      await tab.check('erased')
      expect(await client().databases.list({ prefix: 'crm-bob' })).toEqual(['crm-bob-kept'])
    })
  })
