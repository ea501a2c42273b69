import { existsSync } from 'node:fs'
import { join } from 'node:path'
import type { OperationResults } from '@dbcluster/protocol'
import { processesIn, signalProcess } from '@dbcluster/testkit'
import { check, checkAllReplicas, nameOf, signUpAll, write, writeToSome } from './customers/databases.js'
import { type Run, resumable } from './customers/run.js'
import { type Load, secondsSince, underLoad, untilNone } from './customers/waits.js'

const [LOST, SPARE] = [2, 3]
/** A prime. Its multiples visit the customers in another order than a repair does. */
const STRIDE = 7_919

/** Waits until the store has a record of the network, each database, and all writes. */
const stored = async (run: Run): Promise<void> => {
  const { directory, network, signal } = run
  await untilNone(run, 'records of the network to store', async () =>
    Number(!existsSync(join(directory, 'store', 'networks'))),
  )
  await untilNone(run, 'databases without a backup', async () => {
    const { databases } = JSON.parse(await network.command('backup list --json', signal)) as OperationResults['backups']
    return databases.filter(({ last }) => last === null).length
  })
  for (const node of network.running)
    await untilNone(run, 'seconds that the history lags', () => network.gauge(node, 'history_lag_seconds'))
}

/** Kills a node with its processes, forgets it, starts an empty one, and waits until each database has three replicas again. */
const replace = (run: Run): Promise<void> =>
  underLoad(run, loadsOf(run), async () => {
    const { network, journal, signal } = run
    const [first, lost, spare] = [network.node(0), network.node(LOST), network.node(SPARE)]
    const sinceMs = performance.now() - 1_000 * run.totals.seconds
    await lost.kill('SIGKILL')
    for (const orphan of processesIn(lost.dataDir)) signalProcess(orphan, 'SIGKILL')
    network.retire(lost)
    if (!spare.running) {
      await network.command(`node forget ${lost.peerId}`, signal)
      await network.add(SPARE)
    }
    await untilNone(run, 'nodes that wait', async () => 1 - (await network.gauge(spare, 'admitted')))
    await untilNone(run, 'missing replicas', () => network.gauge(first, 'replicas_missing'))
    journal.note('from the kill until no replica is missing', secondsSince(sinceMs))
  })

/** No two loads use the same database, so each knows the rows that it must find. */
const loadsOf = ({ network, journal }: Run): readonly Load[] => {
  const [writer, reader] = [network.client(network.node(0)), network.client(network.node(1))]
  const odd = (number: number): number => 1 + 2 * ((number * STRIDE) % Math.floor((journal.customers - 1) / 2))
  return [
    { title: 'writes to one database meanwhile', pauseMs: 50, send: () => write(writer, nameOf(0), journal) },
    { title: 'writes to any database', pauseMs: 2_000, send: (at) => write(writer, nameOf(odd(at)), journal) },
    { title: 'reads of any database', pauseMs: 50, send: (at) => check(reader, nameOf(odd(at) + 1), journal) },
  ]
}

const restoreAll = async (run: Run): Promise<void> => {
  const { network, journal, signal } = run
  const ending = new AbortController()
  const countLeft = async (): Promise<number> => journal.customers - (await network.gauge(network.node(0), 'databases'))
  // It only shows the progress.
  void untilNone({ ...run, signal: ending.signal }, 'databases to restore', countLeft).catch(() => undefined)
  await network.command('backup restore-all', signal).finally(() => ending.abort())
}

/** Many databases with a backup store lose one node, and then all of them. */
export const benchReplace = resumable({
  hasStore: true,
  steps: {
    signup: { work: signUpAll },
    write: { work: writeToSome },
    replace: { work: replace },
    read: { work: checkAllReplicas },
    store: { work: stored },
    restore: { work: restoreAll, at: 'restored' },
    reread: { work: checkAllReplicas, at: 'restored' },
  },
})
