import { once } from 'node:events'
import { type IncomingMessage, request } from 'node:http'
import { setTimeout as pause } from 'node:timers/promises'
import { eventually, startTestCluster, type TestCluster, type TestNode } from '@dbcluster/testkit'
import { leadingNode } from './leading-node.js'
import { post } from './post.js'
import { treeUsage } from './processor-time.js'
import { QUIET } from './quiet.js'
import { latencyTable, markdownTable } from './report.js'
import { Samples, timed } from './samples.js'
import { positiveInteger } from './throughput/options.js'

const database = 'live'
const STREAMS = 1_000
const TARGETS = { idle: 2, event: 3 } as const
/** Two periods of the keep-alive comments. */
const IDLE_SECONDS = 90
/** After work, the nodes collect garbage and stop the heartbeats of their leases. */
const SETTLE_MS = 20_000
/** A query runs at most every 100 ms, and a benchmark of that limit would say nothing. */
const BETWEEN_WRITES_MS = 120
const WARM_UP_RUNS = 10

/** What waiting streams cost an idle node, and the time from a write to its event. */
export const benchLive = async (runs: number, options: { readonly seconds?: string }): Promise<string> => {
  const seconds = positiveInteger('seconds', options.seconds ?? IDLE_SECONDS)
  const sets = [...QUIET.sets, 'database.hibernation_timeout=1h', 'http.listen=127.0.0.1:0']
  await using cluster = await startTestCluster({ gateway: false, sets })
  const statements = ['CREATE TABLE t (id INTEGER PRIMARY KEY, n)', 'INSERT INTO t VALUES (0, 0)'].map((sql) => ({
    sql,
  }))
  await eventually('the database is made', () => cluster.ask(0, { op: 'transaction', database, statements }))
  const leader = await leadingNode(cluster, database)
  const [loaded, empty] = cluster.nodes.filter((node) => node !== leader) as [TestNode, TestNode]

  process.stderr.write('events\n')
  const atLeader = await timeEvents(cluster, { leader, node: leader, runs })
  const atFollower = await timeEvents(cluster, { leader, node: loaded, runs })
  process.stderr.write(`${STREAMS} streams wait for ${SETTLE_MS / 1_000 + seconds} s\n`)
  const streams: IncomingMessage[] = []
  for (let id = 0; id < STREAMS; id += 1) streams.push(await openStream(cluster, loaded, id))
  await pause(SETTLE_MS)
  const [busy = 0, idle = 0] = await idlePercents([loaded, empty], seconds)
  if (streams.some(({ destroyed }) => destroyed)) throw new Error('a stream has ended')

  const ratios = { idle: busy / idle, event: atLeader.events.percentile(0.5) / atLeader.writes.percentile(0.5) }
  const verdict = (name: keyof typeof TARGETS): readonly string[] => {
    const isMet = ratios[name] <= TARGETS[name]
    if (!isMet) process.exitCode = 1
    return [ratios[name].toFixed(2), `≤ ${TARGETS[name]}`, isMet ? 'met' : 'missed']
  }
  const medians = [atLeader.events, atLeader.writes].map((samples) => samples.percentile(0.5).toFixed(2))
  return [
    '# Live queries',
    '',
    markdownTable(
      ['', 'measured', 'baseline', 'ratio', 'target', ''],
      [
        [`idle node with ${STREAMS} streams, % of a core`, busy.toFixed(2), idle.toFixed(2), ...verdict('idle')],
        ["event at the leader's node, to its write, ms", ...medians, ...verdict('event')],
      ],
    ),
    '',
    `The idle time is that of all processes of two followers' nodes in the same ${seconds} s. Each stream has a query of its own.`,
    "Writes go to the leader's node. Milliseconds from the start of the write:",
    '',
    latencyTable([
      { name: 'response of the write', samples: atLeader.writes },
      { name: "event at the leader's node", samples: atLeader.events, against: atLeader.writes },
      { name: "event at a follower's node", samples: atFollower.events, against: atFollower.writes },
    ]),
    '',
  ].join('\n')
}

const timeEvents = async (
  cluster: TestCluster,
  { leader, node, runs }: { readonly leader: TestNode; readonly node: TestNode; readonly runs: number },
): Promise<Record<'writes' | 'events', Samples>> => {
  const stream = await openStream(cluster, node, 0)
  const measured = { writes: new Samples(), events: new Samples() }
  const write = { database, sql: 'UPDATE t SET n = n + 1 WHERE id = 0' }
  for (let run = -WARM_UP_RUNS; run < runs; run += 1) {
    await pause(BETWEEN_WRITES_MS)
    const { writes, events } = run < 0 ? { writes: new Samples(), events: new Samples() } : measured
    await Promise.all([
      timed(events, () => nextEvent(stream)),
      timed(writes, () => post(`${leader.url}/v1/database/exec`, write, { 'x-api-key': cluster.key })),
    ])
  }
  stream.destroy()
  return measured
}

/** Resolves when the stream has sent its first result. */
const openStream = async ({ key }: TestCluster, node: TestNode, id: number): Promise<IncomingMessage> => {
  const headers = { 'content-type': 'application/json', 'x-api-key': key }
  const sent = request(`${node.url}/v1/database/watch`, { method: 'POST', headers, agent: false })
  sent.end(JSON.stringify({ database, sql: 'SELECT n FROM t WHERE id = ?', args: [id] }))
  const [response] = (await once(sent, 'response')) as [IncomingMessage]
  // The end of the cluster breaks the connection.
  response.setEncoding('utf8').on('error', () => undefined)
  await nextEvent(response)
  return response
}

const nextEvent = async (stream: IncomingMessage): Promise<void> => {
  for (;;) {
    const [text] = (await once(stream, 'data')) as [string]
    if (text.includes('"error"')) throw new Error(text)
    if (text.includes('data: ')) return
  }
}

const idlePercents = async (nodes: readonly TestNode[], seconds: number): Promise<readonly number[]> => {
  const usedMs = (): Promise<readonly number[]> =>
    eventually('the processes are counted', () => nodes.map(({ pid }) => treeUsage(pid).processorMs))
  const before = await usedMs()
  await pause(seconds * 1_000)
  return (await usedMs()).map((ms, at) => (ms - (before[at] ?? 0)) / (10 * seconds))
}
