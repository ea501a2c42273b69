import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { createHttpHelper } from '@dbcluster/testkit'
import { check, checkAll, makeTemplate, signUp, signUpAll, TEMPLATE, writeToSome } from './customers/databases.js'
import { Network } from './customers/network.js'
import { processorMsOf, type Run, resumable } from './customers/run.js'
import { secondsSince, underLoad, untilNone } from './customers/waits.js'
import { memoryOfNode } from './resident.js'

/** The lists of the API, and what the pages of the dashboard request. */
const PATHS = [
  '/v1/database/list?limit=1000',
  '/v1/database/list',
  '/v1/overview',
  '/v1/network/map?limit=1000',
  '/v1/network/map?status=active',
  '/v1/network/map',
  '/v1/activity?period=hour',
  '/v1/databases?limit=50',
  '/v1/databases?limit=50&search=777',
  '/v1/databases?limit=50&filter=unhealthy',
  '/v1/databases?limit=50&sort=requests',
  '/v1/databases?limit=50&sort=size',
]
const COMMANDS = [
  'status',
  'capacity',
  'node list',
  'db list --limit 100',
  'db list --unhealthy',
  'db list --sort requests --limit 10',
]
const FOURTH = 3

const restart = async (run: Run): Promise<void> => {
  const { network, journal } = run
  await untilAsleep(run)
  await network.stop()
  const sinceMs = performance.now()
  await network.start()
  for (const node of network.running) await check(network.client(node), TEMPLATE, journal)
  journal.note('start of all nodes at once, until each has answered a read', secondsSince(sinceMs))
  const most = Math.max(...network.running.map((node) => processorMsOf(node)))
  journal.note('processor time of one node until then', `${(most / 1_000).toFixed(1)} s`)
}

const untilAsleep = (run: Run): Promise<void> =>
  untilNone(run, 'awake databases', async () => {
    const client = run.network.client(run.network.node(0))
    for (const name of await client.databases.list({ status: 'active' }))
      await (await client.database(name, { open: false })).hibernate()
    return run.network.gauge(run.network.node(0), 'awake')
  })

/** A network with one database runs beside the large one. During the rest, V8 collects the garbage of the start. */
const idle = async (run: Run): Promise<void> => {
  const { directory, network, journal, idleMs, signal } = run
  await using small = await Network.open(join(directory, 'one-database'))
  await small.start()
  await makeTemplate(small)
  await untilAsleep(run)
  await pause(2 * idleMs, undefined, { signal })
  const percentOf = async ({ running }: Network): Promise<number> => {
    const usedMs = (): number => running.reduce((sum, node) => sum + processorMsOf(node), 0) / running.length
    const beforeMs = usedMs()
    await pause(idleMs, undefined, { signal })
    return (100 * (usedMs() - beforeMs)) / idleMs
  }
  const [base, value] = await Promise.all([percentOf(small), percentOf(network)])
  const compared = `${value.toFixed(2)}, with one database ${base.toFixed(2)}: ratio ${(value / base).toFixed(2)}`
  journal.note('an idle node, % of a core', compared)
  const megabytesOf = ({ running }: Network): string => (Math.max(...running.map(memoryOfNode)) / 1e6).toFixed(0)
  journal.note('an idle node, MB', `${megabytesOf(network)}, with one database ${megabytesOf(small)}`)
}

const requests = async ({ network, journal, signal }: Run): Promise<void> => {
  const node = network.node(0)
  const http = createHttpHelper(() => node.url, network.key)
  const get = async (path: string): Promise<string> => {
    const { status, text } = await http.request(path)
    if (status !== 200 || /"silent_nodes":\["/.test(text)) throw new Error(`${status} ${text.slice(-300)}`)
    return text
  }
  const twice = async (title: string, send: () => Promise<string>): Promise<void> => {
    signal.throwIfAborted()
    try {
      const firstMs = performance.now()
      await send()
      const secondMs = performance.now()
      const { length } = await send()
      const times = [secondMs - firstMs, performance.now() - secondMs].map((ms) => `${ms.toFixed(0)} ms`)
      journal.note(title, `${times.join(', then ')}; ${(length / 1_000).toFixed(1)} KB`)
    } catch (error) {
      journal.fail(title, error)
    }
  }
  await twice('a scrape', () => network.scrape(node))
  for (const path of PATHS) await twice(`GET ${path}`, () => get(path))
  for (const words of COMMANDS) await twice(`dbcluster ${words}`, () => network.command(words, signal))
}

const admit = async (run: Run): Promise<void> => {
  const { network, journal } = run
  const [client, fourth, id] = [network.client(network.node(0)), network.node(FOURTH), Date.now()]
  const send = (number: number): Promise<unknown> => signUp(client, `late-${id}-${number}`)
  await underLoad(run, [{ title: 'sign-ups during the admission', pauseMs: 100, send }], async () => {
    const sinceMs = performance.now()
    if (!fourth.running) await network.add(FOURTH)
    await untilNone(run, 'nodes that wait', async () => 1 - (await network.gauge(fourth, 'admitted')))
    journal.note('admission of a fourth node', secondsSince(sinceMs))
    const known = await network.gauge(network.node(0), 'databases')
    await untilNone(run, 'records that it lacks', async () => known - (await network.gauge(fourth, 'databases')))
    journal.note('until it has all records', secondsSince(sinceMs))
  })
}

const forget = async ({ network, journal, signal }: Run): Promise<void> => {
  const fourth = network.node(FOURTH)
  await fourth.kill('SIGTERM')
  network.retire(fourth)
  const sinceMs = performance.now()
  await network.command(`node forget ${fourth.peerId}`, signal)
  journal.note('dbcluster node forget', secondsSince(sinceMs))
  await rm(fourth.dataDir, { recursive: true })
}

/** Very many real databases on three nodes: what they cost, and whether the network can still be run. */
export const benchCustomers = resumable({
  hasStore: false,
  steps: {
    signup: { work: signUpAll },
    write: { work: writeToSome },
    restart: { work: restart },
    idle: { work: idle },
    read: { work: checkAll },
    requests: { work: requests },
    admit: { work: admit },
    forget: { work: forget },
  },
})
