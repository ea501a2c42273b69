import { statSync, truncateSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { eventually, flipBit, type TestNode } from '@dbcluster/testkit'
import { check, nameOf, signUpAll, write } from './customers/databases.js'
import { processorMsOf, type Run, resumable } from './customers/run.js'

/** The first pass begins an eighth of the interval after a node's start. That rest shows what an idle node takes. */
const INTERVAL_MS = 8 * 60_000
const IDLE = { afterMs: 25_000, forMs: 25_000 } as const
const SHARE_MAX = 0.05
const PASS_LIMIT_MS = 60 * 60_000
const POLL_MS = 5_000

const flip = (path: string): unknown => flipBit(path, (bits) => bits / 2)
const halve = (path: string): unknown => truncateSync(path, Math.floor(statSync(path).size / 2))

/** The faults, each in another database. The first five are in databases that were written to, because the others have an empty Raft log. */
const FAULTS: readonly (readonly [file: string, harm: (path: string) => unknown])[] = [
  ['rqlite/db.sqlite', flip],
  ['rqlite/db.sqlite', halve],
  ['rqlite/raft.db', flip],
  ['rqlite/db.sqlite', flip],
  ['rqlite/raft.db', halve],
  ['rqlite/db.sqlite', halve],
  ['rqlite/rsnapshots/1-1-0.db', flip],
  ['rqlite/rsnapshots/1-1-0/meta.json', flip],
  ['member.json', halve],
  ['stopped.json', flip],
]
const WRITTEN = 5

const victimsOf = ({ journal }: Run): readonly string[] =>
  FAULTS.map((_, at) => nameOf(Math.floor(((at + 0.5) * journal.customers) / FAULTS.length)))

const plant = async (run: Run): Promise<void> => {
  const { network, journal } = run
  const [victims, client] = [victimsOf(run), network.client(network.node(0))]
  for (const name of victims.slice(0, WRITTEN)) {
    await write(client, name, journal)
    const database = await client.database(name, { open: false })
    await eventually('all replicas serve', async () =>
      (await database.status()).replicas.every(({ status }) => status === 'active'),
    )
    await eventually(`${name} sleeps`, () => database.hibernate().then(() => true))
  }
  for (const [at, [file, harm]] of FAULTS.entries())
    harm(join(network.node(at % 3).dataDir, `demo_${victims[at]}`, file))
}

/** Lets the routine scrub make one pass, and kills a node after a third of it. */
const scrub = async (run: Run): Promise<void> => {
  const { network, journal, signal } = run
  const nodes = network.running
  const [steady, killed] = [network.node(0), network.node(1)]
  const logged = nodes.map(({ output }) => output.length)
  const logOf = (node: TestNode): string => node.output.slice(logged[node.index])
  const visits = async (node: TestNode): Promise<number> =>
    [...(await network.scrape(node)).matchAll(/^dbcluster_node_scrub_visits_total\S* (\d+)/gm)].reduce(
      (sum, [, count]) => sum + Number(count),
      0,
    )
  const until = (what: string, holds: () => boolean | Promise<boolean>): Promise<unknown> =>
    eventually(what, () => signal.aborted || holds(), { limitMs: PASS_LIMIT_MS, everyMs: POLL_MS })

  await pause(IDLE.afterMs, undefined, { signal })
  const idle = await shareOf(steady, () => pause(IDLE.forMs, undefined, { signal }))
  await until('the pass has begun', async () => (await visits(steady)) > 0)
  const isAThird = async (): Promise<boolean> => (await visits(killed)) >= journal.customers / 3
  const busy = await shareOf(steady, () => until('a third is verified', isAThird))
  journal.note('share of a core, idle and during the scrub', `${percent(idle)} and ${percent(busy)}`)
  if (busy - idle > SHARE_MAX) journal.fail('the pace', `the scrub takes more than ${percent(SHARE_MAX)}`)
  const before = await visits(killed)
  await killed.kill('SIGKILL')
  await killed.start()
  await until('the pass has ended', () => nodes.every((node) => logOf(node).includes('has verified all replicas')))
  signal.throwIfAborted()
  journal.note('visits of the killed node, before and after', `${before} and ${await visits(killed)}`)

  const namesIn = (message: RegExp): readonly string[] =>
    [...new Set(nodes.flatMap((node) => [...logOf(node).matchAll(message)].map(([, name = '']) => name)))].sort()
  const found = namesIn(/(?:A replica is damaged|A damaged file was mended).* database=demo_(\S+)/g)
  const woken = namesIn(/Database instance started.* database=demo_(\S+)/g)
  const victims = victimsOf(run)
  journal.note('faults found; databases woken', `${found.length} of ${victims.length}; ${woken.length}`)
  if (String(found) !== String(victims.toSorted())) journal.fail('the findings', `it has found ${found}`)
  if (woken.some((name) => !victims.includes(name))) journal.fail('the sleep', `it has woken ${woken}`)
}

/** A second scrub, at full speed, must find nothing. */
const again = async (run: Run): Promise<void> => {
  const { network, journal, signal } = run
  await network.command('scrub', signal)
  for (const name of victimsOf(run))
    for (const node of network.running) await check(network.client(node), name, journal)
}

/** The share of one core that a node takes meanwhile, with its processes. */
const shareOf = async (node: TestNode, meanwhile: () => Promise<unknown>): Promise<number> => {
  const [usedMs, sinceMs] = [processorMsOf(node), performance.now()]
  await meanwhile()
  return (processorMsOf(node) - usedMs) / (performance.now() - sinceMs)
}

const percent = (share: number): string => `${(100 * share).toFixed(1)} %`

/** The routine scrub of many sleeping databases, with ten damaged files and one killed node. */
export const benchScrub = resumable({
  hasStore: false,
  steps: {
    signup: { work: signUpAll, sets: ['database.scrub_interval=0'] },
    plant: { work: plant, sets: ['database.scrub_interval=0'] },
    scrub: { work: scrub, sets: [`database.scrub_interval=${INTERVAL_MS}ms`] },
    again: { work: again, sets: ['database.scrub_interval=0'] },
  },
})
