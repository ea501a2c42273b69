import { setTimeout as pause } from 'node:timers/promises'
import { nameOf, signUp, signUpAll, TEMPLATE } from './customers/databases.js'
import { type Run, resumable } from './customers/run.js'
import { type Load, underLoad } from './customers/waits.js'
import { runMigrate, writeMigration } from './migrate-command.js'

/** Each tenth customer gets the migration. */
const SELECTED = 'customer-*0'
/** A deleted database with the old schema, from which restores come. */
const OLD = 'old'
const HAS_COLUMN = "SELECT count(*) AS has FROM pragma_table_info('t') WHERE name = 'plan'"
/** The list follows a change within this time. */
const SETTLE_MS = 2_000

/** Kills `dbcluster migrate` after a third of the databases, and runs it again. */
const migrate = async (run: Run): Promise<void> => {
  const { network, journal, directory } = run
  const [place, client] = [{ directory, key: network.key }, network.client(network.node(0))]
  await client.databases.create(OLD, { from: nameOf(1) })
  await client.databases.delete(OLD)
  await writeMigration(place, '0001_plan.sql', 'ALTER TABLE t ADD COLUMN plan TEXT')
  const options = ['--url', network.node(0).url, '--match', SELECTED, '--match', TEMPLATE]
  await underLoad(run, loadsOf(run), async () => {
    for (const killAfter of [Math.ceil(journal.customers / 30), undefined]) {
      const { end, migrated, seconds } = await runMigrate(place, options, killAfter)
      journal.note(`the command that ended with ${end}`, `${migrated} migrated in ${seconds.toFixed(0)} s`)
      if (killAfter === undefined && end !== 0) journal.fail('the second command', `it ended with ${end}`)
    }
  })
}

const loadsOf = ({ network, journal: { customers } }: Run): readonly Load[] => {
  const client = network.client(network.node(1))
  const restore = (at: number): Promise<unknown> =>
    client.backups.restore(OLD, {
      as: nameOf(10 * ((at * 37) % Math.floor(customers / 10))),
      replace: true,
      wake: false,
    })
  return [
    { title: 'sign-ups meanwhile', pauseMs: 2_000, send: (at) => signUp(client, nameOf(10 * (customers + at))) },
    { title: 'restores to the old schema', pauseMs: 15_000, send: restore },
  ]
}

/** Times the list at each node, and compares it with the schema in each file. */
const list = async ({ network, journal }: Run): Promise<void> => {
  await pause(SETTLE_MS)
  const starts = async (): Promise<string> =>
    String(await Promise.all(network.running.map((node) => network.gauge(node, 'replica_starts_total'))))
  const [before, lists] = [await starts(), new Set<string>()]
  for (const node of network.running) {
    const sinceMs = performance.now()
    const { counts, groups } = await network.client(node).databases.behind()
    const tookMs = (performance.now() - sinceMs).toFixed(0)
    journal.note(
      `the list at node ${node.index}`,
      `${tookMs} ms: ${counts.upToDate} up to date, ${counts.behind} behind`,
    )
    lists.add(
      groups
        .flatMap(({ databases }) => databases)
        .sort()
        .join(),
    )
  }
  if ((await starts()) !== before) throw new Error('a database woke during the lists')
  const lacking: string[] = []
  for await (const result of network.client(network.node(0)).databases.query({ match: ['customer-*'] }, HAS_COLUMN)) {
    if (result.error !== undefined) throw result.error
    if (result.rows[0]?.has === 0) lacking.push(result.database)
  }
  journal.note('selected, and behind at the end', String(lacking.filter((name) => name.endsWith('0')).length))
  if (lists.add(lacking.sort().join()).size > 1) throw new Error('a list differs from the files')
}

/** A migration of many sleeping databases with sign-ups and restores during it, and the list of who is behind. */
export const benchMigrate = resumable({
  hasStore: false,
  steps: { signup: { work: signUpAll }, migrate: { work: migrate }, list: { work: list } },
})
