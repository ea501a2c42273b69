import { readFileSync } from 'node:fs'
import { createClient } from '@dbcluster/client'
import { serve } from '@hono/node-server'
import { buildSync } from 'esbuild'
import { Hono } from 'hono'
import { deleteCookie, getCookie, setCookie } from 'hono/cookie'

const { DBCLUSTER_URL: url = 'http://127.0.0.1:8080', DBCLUSTER_API_KEY: apiKey, PORT = '3000' } = process.env

/** Has the application's admin key, which never leaves this server. */
const admin = createClient({ url, apiKey })

/** A token for the team that is signed in. Its key opens no other database. */
const sessionOf = async (context) => {
  const team = createClient({ url, apiKey: getCookie(context, 'key') ?? 'none' })
  try {
    const [database] = (await team.whoami()).databases
    return { url, database, ...(await team.tokens.create(database, { scope: 'write', tables: ['todos'] })) }
  } finally {
    await team.close()
  }
}

const [script] = buildSync({ entryPoints: ['page.js'], bundle: true, format: 'esm', write: false }).outputFiles

const app = new Hono()
  .get('/', (context) => context.html(readFileSync('index.html', 'utf8')))
  .get('/page.js', (context) => context.body(script.text, 200, { 'content-type': 'text/javascript' }))

  .post('/team', async (context) => {
    const { name, owner } = await context.req.json()
    if (typeof name !== 'string' || !/^[0-9a-f-]{36}$/.test(owner))
      return context.json({ message: 'send a name, and a UUID as the owner' }, 400)
    // The same owner may repeat this after a lost response. Anybody else gets CONFLICT for this name.
    const { key } = await admin.databases.create(`team-${name}`, {
      from: 'template',
      owner,
      labels: { plan: 'free' },
      settings: { maxSize: '10MiB' },
      key: { name: `sign-up of ${name}` },
    })
    setCookie(context, 'key', key.key, { httpOnly: true, sameSite: 'Strict', maxAge: 365 * 86_400 })
    return context.json({}, 201)
  })

  .get('/token', async (context) => context.json(await sessionOf(context)))

  .delete('/team', async (context) => {
    const { database } = await sessionOf(context)
    const { copies, pendingNodes, otherNetworks } = await admin.databases.erase(database, { withCopies: true })
    const left = [...copies, ...pendingNodes, ...otherNetworks]
    if (left.length > 0) console.error(`The erasure of ${database} is not complete:`, left)
    deleteCookie(context, 'key')
    return context.json({
      message: left.length > 0 ? 'The team is closed, but not all is erased yet.' : 'All is erased.',
    })
  })

  .onError((error, context) => context.json({ code: error.code, message: error.message }, error.status ?? 500))

serve({ fetch: app.fetch, hostname: '127.0.0.1', port: Number(PORT) }, ({ port }) =>
  console.log(`http://127.0.0.1:${port}/`),
)
