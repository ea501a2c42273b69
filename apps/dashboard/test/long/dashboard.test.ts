import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type Client, createClient } from '@dbcluster/client'
import { createTestIssuer, eventually, PLAYS_ALL, startTestCluster, type TestCluster } from '@dbcluster/testkit'
import { afterAll, afterEach, beforeAll, expect, test } from '@jest/globals'
import { DatabaseSync } from '@photostructure/sqlite'
import type { Browser, Route } from 'playwright-core'
import { launch, Tab, withChromium } from '../support/browser.js'
import { startOperatorDashboard } from '../support/operator.js'

const HTML = '<img src=x onerror=alert(1)><b>bold</b>'
const SLEEP_MS = 6_000

withChromium('the dashboard over real nodes', () => {
  const directory = mkdtempSync(join(tmpdir(), 'dashboard-'))
  const issuer = createTestIssuer()
  const tabs: Tab[] = []
  let browser: Browser
  let cluster: TestCluster
  let client: Client
  let operator: Awaited<ReturnType<typeof startOperatorDashboard>>
  let url: string

  beforeAll(async () => {
    const keys = { reader: { app: 'demo', scope: 'read' }, other: { app: 'other', scope: 'admin' } } as const
    cluster = await startTestCluster({
      nodes: 4,
      keys,
      jwt: [{ algorithm: 'RS256', key: issuer.publicKey, audience: 'dbcluster' }],
      sets: [
        `backup.directory=${directory}`,
        `database.hibernation_timeout=${SLEEP_MS}ms`,
        'database.replacement_grace=10s',
        'auth.clock_tolerance=0',
        'http.listen=127.0.0.1:0',
        'http.processes=1',
      ],
    })
    url = cluster.nodes[0]?.url ?? ''
    client = cluster.httpClient()
    ;[browser, operator] = await Promise.all([launch(), startOperatorDashboard(cluster.nodes[0]?.dataDir ?? '')])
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

  const openTab = async (address: string, credential?: string): Promise<Tab> => {
    const tab = await Tab.open(browser, address)
    tabs.push(tab)
    if (credential !== undefined) await tab.signIn(credential)
    return tab
  }
  const valuesOf = async (name: string, sql: string): Promise<unknown> =>
    (await (await client.database(name, { open: false })).query(sql, [], { peek: true })).values
  const confirm = async (tab: Tab, name: string, verb: string): Promise<void> => {
    expect(await tab.button(verb).isDisabled()).toBe(true)
    await tab.fill(`Type ${name} to confirm`, name)
    await tab.button(verb).click()
  }

  test('a bad key is refused and kept; a good one creates a database and runs SQL', async () => {
    const tab = await openTab(url, 'dbc_not_akey')
    await tab.page.getByRole('alert').waitFor()
    expect(await tab.page.getByLabel('API key or JWT').inputValue()).toBe('dbc_not_akey')
    await tab.check('bad-key')
    await tab.signIn(cluster.key)
    await tab.page.getByRole('link', { name: 'Go to databases' }).click()
    await tab.button('Create database').click()
    await tab.fill('Name', HTML)
    await tab.button('Create').click()
    await tab.shows(`"${HTML}" is not a valid database name`)
    await tab.check('bad-name')
    await tab.fill('Name', 'notes')
    await tab.button('Create').click()
    await tab.page.getByRole('link', { name: 'SQL' }).click()

    const script = `CREATE TABLE notes (id INTEGER PRIMARY KEY, body TEXT UNIQUE, big INTEGER, data BLOB);
      INSERT INTO notes VALUES (1, 'first', 9007199254740993, x'00ff'); SELECT * FROM notes; ATTACH 'x' AS y; DELETE FROM notes`
    await tab.runSql(script)
    await tab.shows('3 statements done, the next one failed. 1 later statement did not run.')
    expect(await tab.cells()).toEqual([['1', 'first', '9007199254740993', "x'00ff'"]])
    expect(await tab.page.getByRole('alert').innerText()).toContain('ATTACH')
    await tab.check('refused-statement')
    await tab.page.reload()
    await tab.shows("ATTACH 'x' AS y; DELETE FROM notes")

    await tab.runSql(
      "BEGIN; INSERT INTO notes (body) VALUES ('second'); INSERT INTO notes (body) VALUES ('first'); COMMIT",
    )
    await tab.shows('rolled back')
    await tab.runSql("BEGIN; INSERT INTO notes (body) VALUES ('=1+1'); SELECT body FROM notes ORDER BY id; COMMIT")
    await tab.shows('2 statements done.')
    const [saved] = await Promise.all([tab.page.waitForEvent('download'), tab.button('Download as CSV').click()])
    expect(readFileSync(await saved.path(), 'utf8')).toBe(`\ufeff"body"\r\n"first"\r\n"'=1+1"\r\n`)

    await tab.typeSql('')
    await tab.page.keyboard.type('SELECT * FROM notes WHERE bi')
    await tab.page.getByRole('option', { name: 'big', exact: true }).click()
    await tab.page.keyboard.type(' = 1')
    await tab.button('Explain').click()
    await tab.shows('full scan')
    await tab.page.getByRole('link', { name: 'Top queries' }).click()
    await tab.shows(/INSERT INTO notes ?\(body\) VALUES ?\(\?\)/)
    expect(await tab.page.evaluate(() => JSON.stringify([{ ...localStorage }, document.cookie, location.search]))).toBe(
      '[{},"",""]',
    )
  })

  test('rows are edited, added, filtered and deleted, and a change by somebody else is not overwritten', async () => {
    const tab = await openTab(`${cluster.gateway.url}/#/databases/demo/notes/rows`, cluster.key)
    await tab.button('Edit row 1').click()
    await tab.fill('big', 'many')
    await tab.button('Save').click()
    await tab.shows('The value of big is "many"')
    await tab.fill('big', '-9223372036854775808')
    await tab.fill('body', 'edited')
    await tab.button('Save').click()
    await tab.shows('The row is saved')
    expect(await valuesOf('notes', 'SELECT body, big, hex(data) FROM notes WHERE id = 1')).toEqual([
      ['edited', -(2n ** 63n), '00FF'],
    ])

    await tab.button('Edit row 1').click()
    await tab.fill('body', 'mine')
    await tab.page.keyboard.press('Escape')
    await (await client.database('notes')).execute("UPDATE notes SET body = 'theirs' WHERE id = 1")
    await tab.button('Save').click()
    await tab.shows('Somebody has changed or deleted this row')
    await tab.button('Cancel').click()

    await tab.button('Add row').click()
    await tab.fill('body', 'third')
    await tab.button('Add').click()
    await tab.shows('1–3 of 3')
    await tab.page.getByLabel('Value').fill('TH')
    await tab.button('Filter').click()
    await tab.shows('1–2 of 2')
    await tab.button('Edit row 3').click()
    await tab.button('Delete row').click()
    await confirm(tab, 'notes', 'Delete')
    await tab.shows('1–1 of 1')
    expect(await valuesOf('notes', 'SELECT body FROM notes ORDER BY id')).toEqual([['theirs'], ['=1+1']])
  })

  test("somebody else's change to a long value is not overwritten", async () => {
    const notes = await client.database('notes')
    await notes.execute('UPDATE notes SET body = hex(zeroblob(40000)) WHERE id = 1')
    const tab = await openTab(`${cluster.gateway.url}/#/databases/demo/notes/rows`, cluster.key)
    await tab.button('Edit row 1').click()
    await tab.fill('body', 'mine')
    await notes.execute("UPDATE notes SET body = body || 'x' WHERE id = 1")
    await tab.button('Save').click()
    await tab.shows('Somebody has changed or deleted this row')
    await tab.button('Cancel').click()
    await tab.button('Edit row 1').click()
    await tab.fill('body', 'theirs')
    await tab.button('Save').click()
    await tab.shows('The row is saved')
    expect(await valuesOf('notes', 'SELECT body FROM notes WHERE id = 1')).toEqual([['theirs']])
  })

  test('the rows and their count follow the writes of others', async () => {
    const notes = await client.database('notes')
    const tab = await openTab(`${cluster.gateway.url}/#/databases/demo/notes/rows`, cluster.key)
    await tab.shows('1–2 of 2')
    await notes.execute("INSERT INTO notes (id, body) VALUES (9, 'live')")
    await tab.shows('1–3 of 3')
    await notes.hibernate()
    await notes.execute("UPDATE notes SET body = 'after a sleep' WHERE id = 9")
    await tab.shows('after a sleep')
    await notes.execute('DELETE FROM notes WHERE id = 9')
    await tab.shows('1–2 of 2')
  })

  test('Refresh shows a renamed column, and a script ends when the user leaves the editor', async () => {
    const notes = await client.database('notes')
    const tab = await openTab(`${url}/#/databases/demo/notes/rows`, cluster.key)
    await tab.shows('theirs')
    await notes.execute('ALTER TABLE notes RENAME COLUMN big TO large')
    await tab.button('Refresh').click()
    await tab.page.getByRole('columnheader', { name: 'large' }).waitFor()
    await tab.shows('-9223372036854775808')

    await tab.go('#/databases/demo/notes/sql')
    const held = new Promise<Route>((resolve) => void tab.page.route('**/exec', resolve, { times: 1 }))
    await tab.runSql('UPDATE notes SET large = 1; UPDATE notes SET large = 2; UPDATE notes SET large = 3')
    const first = await held
    await tab.go('#/databases')
    await tab.shows('Create database')
    await first.continue()
    await tab.shows('2 statements did not run')
    expect(await valuesOf('notes', 'SELECT DISTINCT large FROM notes')).toEqual([[1]])
  })

  test('the import of a CSV file shows what it has guessed, and the export is for spreadsheets', async () => {
    const tab = await openTab(`${url}/#/databases`, cluster.key)
    await tab.shows('Create database')
    const drop = (content: string): Promise<void> =>
      tab.page.evaluate((text) => {
        const dataTransfer = new DataTransfer()
        dataTransfer.items.add(new File([text], 'Prices.csv'))
        document.body.dispatchEvent(new DragEvent('drop', { dataTransfer, bubbles: true, cancelable: true }))
      }, content)
    await drop('name;price\nx;1\ny\n')
    await tab.button('Import').click()
    await tab.shows('3: the row that begins with "y" has 1 field')
    await drop('Prices\nname;price\n=1+1;2,5\n')
    await tab.page.getByText('How to read a text file').click()
    await tab.page.getByLabel('Skip').fill('1')
    await tab.check('import-settings')
    await tab.button('Import').click()
    await tab.shows('"2,5" in the column "price" was read as 2.5')
    await tab.check('import-report')
    await tab.button('Open the database').click()
    await tab.button('Edit row 1').waitFor()
    await tab.button('Export').click()
    await tab.page.getByLabel('Format').selectOption('csv')
    const [saved] = await Promise.all([tab.page.waitForEvent('download'), tab.button('Download').click()])
    expect(readFileSync(await saved.path(), 'utf8')).toBe(`\ufeff"name","price"\r\n"'=1+1",2.5\r\n`)
    await client.databases.delete('prices')
  })

  test('a dropped file becomes a database; HTML in its names, cells, SQL and errors stays text; it is exported again', async () => {
    const path = join(cluster.directory, 'My Shop.sqlite')
    const file = new DatabaseSync(path)
    file.exec(`CREATE TABLE "${HTML}" ("${HTML}" TEXT); INSERT INTO "${HTML}" VALUES ('${HTML}')`)
    file.close()
    const tab = await openTab(`${url}/#/databases`, cluster.key)
    await tab.shows('notes')
    await tab.page.evaluate(
      (bytes) => {
        const dataTransfer = new DataTransfer()
        dataTransfer.items.add(new File([new Uint8Array(bytes)], 'My Shop.sqlite'))
        document.body.dispatchEvent(new DragEvent('drop', { dataTransfer, bubbles: true, cancelable: true }))
      },
      [...readFileSync(path)],
    )
    await tab.shows('My Shop.sqlite')
    await tab.check('import')
    await tab.button('Import').click()
    const staysText = async (name: string): Promise<void> => {
      await tab.shows(HTML)
      expect(await tab.page.locator('img:not(.cm-widgetBuffer), b').count()).toBe(0)
      await tab.check(name)
    }
    await tab.shows('Imported 1 table with 1 row')
    await tab.button('Edit row 1').waitFor()
    expect(await tab.cells()).toEqual([['', HTML]])
    await staysText('html-rows')
    await tab.button('Edit row 1').click()
    await tab.shows(`Edit a row of ${HTML}`)
    await staysText('html-row')
    await tab.go('#/databases/demo/my-shop/sql')
    await tab.runSql(`SELECT * FROM "${HTML}"; SELECT * FROM "${HTML}2"`)
    await tab.shows(`No such table: ${HTML}2`)
    await staysText('html-sql')
    await tab.go('#/databases/demo/my-shop/queries')
    await tab.shows('SELECT * FROM')
    await tab.check('html-queries')
    await tab.button('Export').click()
    const [saved] = await Promise.all([tab.page.waitForEvent('download'), tab.button('Download').click()])
    const exported = new DatabaseSync(await saved.path())
    expect(Object.values(exported.prepare(`SELECT * FROM "${HTML}"`).get())).toEqual([HTML])
    exported.close()
  })

  test('settings are shown and changed, a bad value is explained, and a label stays text', async () => {
    const database = await client.database('limited')
    const tab = await openTab(`${url}/#/databases/demo/limited`, cluster.key)
    await tab.page.locator('.stats div', { hasText: 'Sleeps after (default)' }).getByText('6s').waitFor()
    await tab.button('Change settings').click()
    await tab.fill('Size limit', 'lots')
    await tab.fill(/^Labels/, `plan=pro\nnote=${HTML}`)
    await tab.page.getByLabel(/^Protected/).check()
    await tab.button('Save').click()
    await tab.shows('cannot be "lots"')
    await tab.check('settings-form')
    await tab.fill('Size limit', '10MiB')
    await database.changeSettings({ hibernationTimeout: '5m' })
    await tab.button('Save').click()
    await tab.shows('The settings are saved')
    await tab.shows(HTML)
    expect(await tab.page.locator('img, b').count()).toBe(0)
    await tab.check('settings')
    expect(await database.settings()).toMatchObject({
      hibernationTimeout: '5m',
      maxSize: 10 * 1024 ** 2,
      protected: true,
      labels: { plan: 'pro', note: HTML },
    })
    await tab.button('Delete').click()
    await confirm(tab, 'limited', 'Delete')
    await tab.shows('is protected against deletion')
    await database.changeSettings({ protected: false })
    await client.databases.delete('limited')
  })

  test('a backup is made and restored in place, and again after the database was deleted', async () => {
    const tab = await openTab(`${url}/#/databases/demo/notes/backups`, cluster.key)
    await tab.button('Back up now').click()
    await tab.shows(/The backup is stored|already holds this state/)
    // The message comes before the list has the new backup.
    const { length } = await client.backups.of('notes')
    await tab.page
      .getByRole('button', { name: /^Restore the backup/ })
      .nth(length - 1)
      .waitFor()
    await tab.button(/^Restore the backup/).click()
    await (await client.database('notes')).execute('DELETE FROM notes')
    await tab.page.getByLabel('Replace notes instead').check()
    await tab.check('restore')
    const held = new Promise<Route>((resolve) => void tab.page.route('**/restore', resolve, { times: 1 }))
    await confirm(tab, 'notes', 'Restore')
    const request = await held
    // It would go on, whatever the page said.
    await tab.page.getByRole('button', { name: 'Cancel', disabled: true }).waitFor()
    await request.continue()
    await tab.shows('Restored 1 table with 2 rows')
    await tab.shows('theirs')

    await tab.button('Delete').click()
    await confirm(tab, 'notes', 'Delete')
    await tab.shows('notes is deleted')
    for (const view of ['', '/rows', '/sql', '/queries']) {
      await tab.go(`#/databases/demo/notes${view}`)
      await tab.shows('There is no database notes')
    }
    expect(await client.databases.list()).toEqual(['my-shop'])
    await tab.go('#/databases?filter=deleted')
    await tab.page.getByRole('link', { name: 'notes' }).click()
    await tab.button(/^Restore the backup/).click()
    await tab.button('Restore').click()
    await tab.shows('theirs')
  })

  test('a key for one database sees and does no more; when it is revoked, the page asks for another and keeps the SQL', async () => {
    const admin = await openTab(`${url}/#/keys`, cluster.key)
    await admin.button('Create key').click()
    await admin.page.getByLabel('Scope').selectOption('write')
    await admin.fill('Databases', 'notes')
    await admin.button('Create').click()
    const key = await admin.page.locator('dialog pre').innerText()
    await admin.check('new-key')
    await admin.button('Done').click()

    const tab = await openTab(url)
    const answers: Promise<string>[] = []
    tab.page.on('response', (answer) => answer.url().includes('/v1/') && answers.push(answer.text().catch(() => '')))
    await tab.signIn(key)
    await tab.shows(/1 database is healthy/)
    await tab.shows('Point at a cell')
    await tab.go('#/databases')
    await tab.shows('1–1 of 1')
    expect(await tab.page.getByRole('navigation').getByRole('link').allInnerTexts()).toEqual([
      'Overview',
      'Databases',
      'Query many',
      'Migrations',
    ])
    expect((await Promise.all(answers)).join()).not.toContain('my-shop')
    await tab.go('#/databases/demo/my-shop/rows')
    await tab.shows('The credential is not for the database "my-shop"')
    await tab.go('#/keys')
    await tab.shows('Your credential cannot open this page')
    await tab.go('#/databases/demo/notes/sql')
    await tab.runSql("UPDATE notes SET body = 'by key' WHERE id = 1")
    await tab.shows('1 row changed')
    expect(await tab.button('Delete').count()).toBe(0)

    await tab.typeSql('SELECT 42 AS typed')
    const id = key.split('_')[1] ?? ''
    await admin.button(`Revoke ${id}`).click()
    await confirm(admin, id, 'Revoke')
    await admin.shows('Revoked')
    await tab.shows('Sign in again')
    await tab.check('revoked')
    await tab.signIn(cluster.key)
    await tab.button('Run').click()
    await tab.shows('1 statement done.')
    expect(await tab.cells()).toEqual([['42']])
  })

  test('a named key ends with its database, and an erasure names the copy that is left', async () => {
    const db = await client.database('leaving')
    await db.execute('CREATE TABLE t (a)')
    await db.branch('leaving-copy')
    const tab = await openTab(`${url}/#/keys`, cluster.key)
    await tab.button('Create key').click()
    await tab.fill('Name', 'Leaving Ltd')
    await tab.fill('Databases', 'leaving')
    expect(await tab.page.getByLabel('The key ends when this database is deleted').isChecked()).toBe(true)
    await tab.button('Create').click()
    await tab.button('Done').click()
    await tab.shows('leaving; ends with it')
    await tab.shows('Leaving Ltd')
    await tab.go('#/databases/demo/leaving')
    await tab.button('Delete').click()
    await tab.page.getByLabel('Also erase its backups and history').check()
    await confirm(tab, 'leaving', 'Erase')
    await tab.shows('The copy leaving-copy still has its rows')
    await tab.button('Done').click()
    await client.databases.delete('leaving-copy')
    await tab.go('#/databases/demo/leaving-copy')
    await tab.button('Erase').click()
    await confirm(tab, 'leaving-copy', 'Erase')
    await tab.shows('leaving-copy is erased')
    expect((await client.keys.list()).filter(({ name }) => name === 'Leaving Ltd')).toMatchObject([{ revoked: true }])
  })

  test('a read key changes nothing, another app sees nothing, and a token that expires says so', async () => {
    const tab = await openTab(`${url}/#/databases/demo/notes/rows`, cluster.keys.reader)
    await tab.button('Show row 1').click()
    await tab.shows('Row of notes')
    expect(await tab.page.getByRole('button', { name: /^(Add|Save|Delete|Sleep)/ }).count()).toBe(0)
    await tab.go('#/databases/demo/notes/sql')
    await tab.runSql('DELETE FROM notes')
    await tab.shows('This needs the scope write, the credential has read')
    await tab.go('#/databases/demo/notes/backups')
    await tab.shows('This needs the scope admin')
    expect(await valuesOf('notes', 'SELECT count(*) FROM notes')).toEqual([[2]])

    const other = await openTab(`${url}/#/databases`, cluster.keys.other)
    await other.shows('No databases yet')
    await other.go('#/databases/demo/notes/rows')
    await other.page.getByRole('alert').waitFor()
    await other.go('#/nodes')
    await other.shows('It is for operators')
    const headers = { authorization: `Bearer ${cluster.key}` }
    expect((await fetch(`${url}/v1/operator/capacity`, { method: 'POST', headers })).status).toBe(404)

    const expiring = await openTab(url, issuer.token({ exp: Math.floor(Date.now() / 1_000) + 5 }))
    await expiring.shows(/token.*expired/i)
  })

  test('every page, open for two sleep periods, wakes no database and keeps none awake', async () => {
    const [notes, shop] = await Promise.all([
      client.database('notes', { open: false }),
      client.database('my-shop', { open: false }),
    ])
    await eventually('my-shop sleeps', async () => (await shop.status()).status === 'hibernating', { everyMs: 250 })
    const views = ['', '/rows', '/sql', '/queries', '/backups']
    const addresses = [
      '/',
      '/databases',
      '/nodes',
      '/capacity',
      '/keys',
      // A request that keeps a database awake also counts as a read of the sleeping one.
      ...(PLAYS_ALL ? views : ['/rows']).map((view) => `/databases/demo/notes${view}`),
      ...views.map((view) => `/databases/demo/my-shop${view}`),
    ]
    const before = await shop.usage()
    for (const address of addresses) {
      const tab = await openTab(operator.link)
      await tab.shows('Sign out')
      await tab.go(`#${address}`)
    }
    await notes.execute("UPDATE notes SET body = 'awake' WHERE id = 1")
    const sinceMs = performance.now()
    const rows = tabs[addresses.indexOf('/databases/demo/notes/rows')]
    // A user who reads the rows again and again does not keep it awake either.
    await eventually(
      'notes sleeps, and two periods are over',
      async () => {
        await rows?.button('Refresh').click()
        // The status changes before the last process has ended.
        const isAsleep = (await notes.status()).status === 'hibernating' && cluster.rqliteds().length === 0
        return isAsleep && performance.now() - sinceMs > 2 * SLEEP_MS
      },
      { everyMs: 500 },
    )
    await rows?.shows('awake')
    await tabs[addresses.indexOf('/databases/demo/my-shop/rows')]?.shows('1–1 of 1')
    await tabs[addresses.indexOf('/databases/demo/my-shop/sql')]?.page.getByRole('treeitem').waitFor()
    expect(await shop.usage()).toMatchObject({ wakes: before.wakes, reads: before.reads })
    expect(cluster.rqliteds()).toEqual([])
    for (const tab of tabs) expect(await tab.page.getByRole('alert').allInnerTexts()).toEqual([])
  })

  test('an operator moves a replica, and an app has no button for that', async () => {
    const notes = await client.database('notes')
    const holders = async (): Promise<string[]> => (await notes.status()).replicas.map(({ peerId }) => peerId)
    const before = await holders()
    const own = await openTab(`${url}/#/databases/demo/notes`, cluster.key)
    await own.shows('On disk')
    expect(await own.page.getByRole('button', { name: /^Move the replica/ }).count()).toBe(0)

    const tab = await openTab(operator.link)
    await tab.shows('4 of 4 nodes are up')
    await tab.go('#/databases/demo/notes')
    await tab.button(/^Move the replica/).click()
    await tab.check('move')
    await tab.button('Move').click()
    await tab.shows('The replica moves to')
    await eventually('the replica has moved', async () => {
      const now = await holders()
      return now.length === 3 && now.some((peerId) => !before.includes(peerId))
    })
  })

  test('an operator scrubs, plans capacity, drains a node and undoes that', async () => {
    const tab = await openTab(operator.link)
    await tab.shows('4 of 4 nodes are up')
    expect(tab.page.url()).not.toContain('key=')
    await tab.button('Scrub now').click()
    await tab.shows('All replicas are verified')
    await tab.go('#/capacity')
    await tab.fill('Databases', '5,000')
    await tab.button('Plan').click()
    await tab.shows('is "5,000". Type a number')
    await tab.fill('Databases', '5000')
    await tab.button('Plan').click()
    await tab.shows(/You need \d+ nodes/)
    await tab.check('plan')

    const { replicas } = await (await client.database('notes')).status()
    const holder = replicas[0]?.peerId ?? ''
    await tab.go('#/nodes')
    const row = tab.page.locator('tr', { has: tab.page.getByTitle(holder) })
    await row.getByRole('button', { name: 'Drain' }).click()
    await tab.button('Drain').click()
    await row.getByText('Drained').waitFor()
    await tab.check('drained')
    expect((await (await client.database('notes')).status()).replicas.map(({ peerId }) => peerId)).not.toContain(holder)
    await row.getByRole('button', { name: 'Undo drain' }).click()
    await row.getByText('Up', { exact: true }).waitFor()
  })

  test('when a node is killed, its own page says so, and the overview reports it and shows its replicas move', async () => {
    const { replicas } = await (await client.database('notes')).status()
    const victim = cluster.nodes.find(
      ({ index, peerId }) => index > 0 && replicas.some((replica) => replica.peerId === peerId),
    )
    const tab = await openTab(operator.link)
    const own = await openTab(`${victim?.url}/#/databases/demo/notes/sql`, cluster.key)
    await own.typeSql('SELECT 1 AS kept')
    await tab.shows('4 of 4 nodes are up')
    await victim?.kill('SIGKILL')

    await tab.shows('3 of 4 nodes are up')
    await tab.page.locator('.notice', { hasText: 'node forget' }).waitFor()
    await tab.check('node-down')
    await own.shows(/The server at .* does not answer/)
    await own.shows('SELECT 1 AS kept')
    await own.check('server-down')
    await tab.page.locator('.map .unhealthy', { hasText: '0 replicas' }).waitFor()
    await tab.shows(/notes.* moved/)

    await tab.go('#/nodes')
    await tab.button(/^Forget/).click()
    await confirm(tab, (await tab.page.locator('dialog h2').innerText()).replace('Forget ', ''), 'Forget')
    await tab.go('#/')
    await tab.shows('3 of 3 nodes are up')
    const reader = createClient({ url, apiKey: cluster.keys.reader })
    expect((await reader.network.overview()).databases).toMatchObject({ total: 2, healthy: 2 })
  })

  test('the command ends at Ctrl-C', async () => {
    expect(await operator.stop()).toBe(0)
  })
})
