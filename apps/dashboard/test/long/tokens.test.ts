import { fileURLToPath } from 'node:url'
import { type Client, createClient } from '@dbcluster/client'
import { eventually, startTestCluster, type TestCluster } from '@dbcluster/testkit'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { build } from 'esbuild'
import type { Browser } from 'playwright-core'
import { launch, Tab, withChromium } from '../support/browser.js'

const APPLICATION = `
  import { createClient } from '@dbcluster/client'
  const follow = async () => {
    const db = await createClient({ url: location.origin, token: () => window.getToken() }).database('shop')
    for await (const { values } of db.watch('SELECT count(*) FROM orders')) document.body.textContent = values + ' orders'
  }
  follow().catch((error) => (document.body.textContent = error.code + ' ' + error.details?.reason))`

withChromium('narrow tokens in a browser', () => {
  let browser: Browser
  let cluster: TestCluster
  let admin: Client
  let url: string

  beforeAll(async () => {
    cluster = await startTestCluster({
      nodes: 1,
      gateway: false,
      sets: ['http.listen=127.0.0.1:0', 'database.replication_factor=1'],
    })
    url = cluster.nodes[0]?.url ?? ''
    admin = createClient({ url, apiKey: cluster.key })
    await (await admin.database('shop')).execute('CREATE TABLE orders (v)')
    browser = await launch()
  })
  afterAll(async () => {
    await Promise.all([browser?.close(), admin?.close()])
    await cluster?.stop()
  })

  test('a live query outlives three tokens, and ends when their key is revoked', async () => {
    const { id, key } = await admin.keys.create({ database: 'shop' })
    await using server = createClient({ url, apiKey: key })
    const tab = await Tab.open(browser, url)
    await tab.shows('API key or JWT')
    const [ends, margins]: [number[], number[]] = [[], []]
    await tab.page.exposeFunction('getToken', async () => {
      margins.push((ends.at(-1) ?? Infinity) - Date.now())
      // The fourth lasts long, so only the revocation can end the query.
      const made = await server.tokens.create('shop', {
        tables: ['orders'],
        expiresInSeconds: ends.length < 3 ? 3 : 900,
      })
      ends.push(Date.parse(made.expiresAt))
      return made
    })
    const stdin = { contents: APPLICATION, resolveDir: fileURLToPath(new URL('.', import.meta.url)) }
    const { outputFiles } = await build({ stdin, bundle: true, write: false, conditions: ['@dbcluster/source'] })
    await tab.page.evaluate(outputFiles[0]?.text ?? '')
    await tab.shows('0 orders')
    await eventually('the third token has ended', async () => Date.now() > (ends[2] ?? Infinity))
    await (await admin.database('shop')).execute('INSERT INTO orders VALUES (1)')
    await tab.shows('1 orders')
    await admin.keys.revoke(id)
    await tab.shows('UNAUTHENTICATED revoked')
    expect(ends).toHaveLength(4)
    // A busy machine may delay one renewal beyond the end of its token.
    expect(Math.max(...margins.slice(1))).toBeGreaterThan(0)
  })

  test('the dashboard makes a token for some tables, by keyboard', async () => {
    const tab = await Tab.open(browser, `${url}/#/databases/demo/shop`)
    await tab.signIn(cluster.key)
    await tab.button('Create token').press('Enter')
    await tab.reach('Rows only, for a browser: no schema, export or status')
    await tab.press('Space')
    await tab.reach('Tables')
    await tab.checkNarrow('narrow-token')
    await tab.type('Orders, notes', 'Enter')
    await tab.shows('It reaches only the rows of notes, orders.')
  })
})
