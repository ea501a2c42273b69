import { setTimeout as sleep } from 'node:timers/promises'
import { type Client, createClient, type Database } from '@dbcluster/client'
import { toDbClusterError } from '@dbcluster/protocol'
import type { ClusterFile } from './cluster.js'
import { browseShop, DEMO_NAMES, openShop, orderFromShop } from './demo-shops.js'

/** Short enough to watch. The user's own `--set` comes later, and wins. */
export const DEMO_SETS: readonly string[] = ['database.hibernation_timeout=15s']

/** Shops that never rest. */
const BUSY_SHOPS = 2
/** Time between two customers, when the load is at its mean. */
const CUSTOMER_EVERY_MS = 250
/** The load rises and falls once in this time. */
const WAVE_MS = 7 * 60_000
/** Of the customers of the other shops. With the sleep after 15 s, five to ten shops are awake. */
const ORDER_SHARE = 0.1

/** How a demo reports, and what ends it. */
export interface DemoComponents {
  readonly say: (text: string) => void
  readonly signal: AbortSignal
}

/** Makes the shops one after the other, and sends customers to those that exist, until the signal ends it. Never throws. */
export const runDemo = async ({ url, api_key }: ClusterFile, components: DemoComponents): Promise<void> => {
  const client = createClient({ url, apiKey: api_key })
  components.signal.addEventListener('abort', () => void client.close())
  const shops: Database[] = []
  await Promise.all([makeShops(client, shops, components), sendCustomers(client, shops, components.signal)])
}

const makeShops = async (client: Client, shops: Database[], { say, signal }: DemoComponents): Promise<void> => {
  say(`demo: making ${DEMO_NAMES.length} databases from a template; the dashboard shows them as they come`)
  try {
    for (const [rank, name] of DEMO_NAMES.entries()) {
      shops.push(await openShop(client, name, rank))
      if (shops.length % 10 === 0) say(`demo: ${shops.length} of ${DEMO_NAMES.length} databases are ready`)
    }
  } catch (error) {
    if (!signal.aborted)
      say(`demo: going on with ${shops.length} databases, because ${toDbClusterError(error).message}`)
  }
}

const sendCustomers = async (client: Client, shops: Database[], signal: AbortSignal): Promise<void> => {
  while (!signal.aborted) {
    const wave = 1 + 0.6 * Math.sin((2 * Math.PI * Date.now()) / WAVE_MS)
    await sleep((2 * Math.random() * CUSTOMER_EVERY_MS) / wave, undefined, { signal }).catch(() => undefined)
    // Users stop nodes during a demo. The dashboard shows the errors.
    await visit(client, shops).catch(() => undefined)
  }
}

const visit = async (client: Client, shops: readonly Database[]): Promise<void> => {
  const rank = Math.floor(shops.length * Math.random() ** 2.5)
  const shop = shops[rank]
  // A statement would create a shop again that the user has deleted.
  if (shop === undefined || !(await client.databases.list()).includes(shop.name)) return
  if (rank < BUSY_SHOPS) await Promise.all([browseShop(shop), orderFromShop(shop)])
  else if (Math.random() < ORDER_SHARE) await orderFromShop(shop)
  // Reads keep an awake shop awake, but they do not wake one.
  else await browseShop(shop)
}
