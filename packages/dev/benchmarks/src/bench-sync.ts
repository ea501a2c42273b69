import { randomInt } from 'node:crypto'
import { bareBinary, eventually, findPortRanges, type TestCluster, type TestNode } from '@dbcluster/testkit'
import { format } from './many/many-report.js'
import { progress } from './many/progress.js'
import { noteCount } from './notes.js'
import { markdownTable } from './report.js'
import { memoryOfNode, peakMemory } from './resident.js'
import { Samples, timed } from './samples.js'
import { Subject } from './sync/subject.js'
import { startOurs } from './throughput/clusters.js'
import { positiveInteger, refuseOthers } from './throughput/options.js'

const MEGABYTES = '1,200'
const NODES = 3
/** Each needs an import, because a database keeps its log of pages. */
const FIRST_SYNCS = 3
/** Rounds before those that count. */
const WARM_UP = 20
const WARM_UP_DATABASES_MAX = 30
/** "Does not grow with the size", with room for noise. */
const GROWTH_MAX = 1.2
const READ = 'SELECT author FROM notes WHERE id = ?'

/** Its section of `--help`. */
export const SYNC_USAGE = `Of sync:
  --megabytes N,N   the sizes of the databases (${MEGABYTES})`

interface Run {
  readonly cluster: TestCluster
  readonly runs: number
  /** Reads the metrics of a node. @returns the sum of a counter, by its name without prefix and suffix */
  scrape(node: TestNode): Promise<(counter: string) => number>
}

type Line = readonly string[]

/** The costs of embedded replicas, with a column for each size of the database. */
export const benchSync = async (runs: number, values: { readonly megabytes?: string }): Promise<string> => {
  refuseOthers('sync', ['megabytes', 'runs', 'rounds'], values)
  const given = (values.megabytes ?? MEGABYTES).split(',').map((text) => positiveInteger('megabytes', text))
  const sizes = [...new Set(given)].sort((a, b) => a - b)
  const addresses = (await findPortRanges(NODES, 1)).map(({ start }) => `127.0.0.1:${start}`)
  const launcher = (index: number) => ['sh', '-c', `exec "$0" "$@" --set metrics.listen=${addresses[index]}`]
  // With the shorter interval of test clusters, a busy node counts as lost.
  const sets = ['database.balance=false', 'discovery.health_check_interval=10s']
  await using cluster = await startOurs({ nodes: NODES, gateway: false, launcher, sets }, undefined)
  const run: Run = { cluster, runs, scrape: ({ index }) => countersAt(`http://${addresses[index]}/metrics`) }

  await warmUp(cluster)
  const { subjects, lines } = await firstSyncs(cluster, sizes)
  lines.push(...(await changedRows(run, subjects, 'leader')), ...(await noChanges(run, subjects, 'awake')))
  for (const subject of subjects) await subject.depose()
  lines.push(...(await changedRows(run, subjects, 'follower')), ...(await asleep(run, subjects)))
  const table = markdownTable(['', ...sizes.map((size) => `${size} MB`), 'target', 'verdict'], lines)
  const about = `${runs} syncs of each kind. Times are medians, unless a row says otherwise. rqlite ${(await bareBinary()).version}.`
  return ['# Embedded replicas', '', table, '', about, ''].join('\n')
}

/** A node starts its view process when it is a source for the first time. */
const warmUp = async (cluster: TestCluster): Promise<void> => {
  const cold = new Set(cluster.nodes)
  for (let count = 0; cold.size > 0; count += 1) {
    if (count === WARM_UP_DATABASES_MAX) throw new Error(`a node has led none of ${count} databases`)
    progress(`warm-up: ${cold.size} of the nodes have not been a source`)
    const subject = new Subject(cluster, `warm-${count}`, 1)
    subject.node = [...cold][0] as TestNode
    await subject.import()
    await subject.export()
    await subject.firstSync()
    await subject.expectSource('leader')
    cold.delete(subject.node)
    await cluster.ask(0, { op: 'delete', database: subject.name })
  }
}

/** @returns also the databases of the last round */
const firstSyncs = async (cluster: TestCluster, sizes: readonly number[]) => {
  const cost = () => ({ time: new Samples(), grownBytes: 0 })
  const cells = sizes.map((megabytes) => ({ megabytes, firstSync: cost(), export: cost() }))
  const subjects: Subject[] = []
  const ways: ('firstSync' | 'export')[] = ['firstSync', 'export']
  for (let round = 0; round < FIRST_SYNCS; round += 1) {
    for (const { name } of subjects.splice(0)) await cluster.ask(0, { op: 'delete', database: name })
    for (const cell of cells) {
      progress(`first sync ${round + 1} at ${cell.megabytes} MB`)
      const subject = new Subject(cluster, `notes-${cell.megabytes}-${round}`, cell.megabytes)
      await subject.import()
      subjects.push(subject)
      for (const way of ways) {
        const before = cluster.nodes.map(memoryOfNode)
        const peaks = await peakMemory(cluster.nodes, async () => cell[way].time.add(await subject[way]()))
        const grown = cluster.nodes.map((node, at) => Math.max(peaks[at] ?? 0, memoryOfNode(node)) - (before[at] ?? 0))
        cell[way].grownBytes = Math.max(cell[way].grownBytes, ...grown)
      }
    }
    ways.reverse()
  }
  const line = lineOf(cells)
  const lines = [
    line('first sync, ms', (cell) => median(cell.firstSync.time)),
    line('export, ms', (cell) => median(cell.export.time)),
    line('first sync, to the export', (cell) => median(cell.firstSync.time) / median(cell.export.time), 1.5),
    line("first sync: growth of a node's memory, MB", (cell) => cell.firstSync.grownBytes / 1e6),
    line("export: growth of a node's memory, MB", (cell) => cell.export.grownBytes / 1e6),
  ]
  return { subjects, lines }
}

const changedRows = async ({ runs, scrape }: Run, subjects: readonly Subject[], role: 'leader' | 'follower') => {
  const title = `one row from a ${role}`
  progress(title)
  const cells = subjects.map((subject) => ({ subject, time: new Samples(), pages: new Samples(), comparisons: 0 }))
  for (let round = -WARM_UP; round < runs; round += 1) {
    for (const cell of cells) {
      const { local, remote, node, megabytes } = cell.subject
      const id = 1 + randomInt(noteCount(megabytes))
      const before = await scrape(node)
      const written = await remote.execute('UPDATE notes SET author = author + 1 WHERE id = ? RETURNING author', [id])
      await timed(round < 0 ? new Samples() : cell.time, () => local.sync())
      const read = await local.execute(READ, [id])
      if (read.rows[0]?.author !== written.rows[0]?.author) throw new Error(`a sync has missed the write of row ${id}`)
      if (round < 0) continue
      const after = await scrape(node)
      cell.pages.add(after('sync_pages') - before('sync_pages'))
      cell.comparisons += after('sync_comparisons') - before('sync_comparisons')
    }
  }
  for (const subject of subjects) await subject.expectSource(role)
  const [line, smallest] = [lineOf(cells), cells[0]?.time as Samples]
  return [
    line(`${title}: most pages`, ({ pages }) => pages.percentile(1), 8),
    line(`${title}: median, ms`, ({ time }) => median(time)),
    line(`${title}: mean, ms`, ({ time }) => time.mean),
    line(`${title}: median, to the smallest size`, ({ time }) => median(time) / median(smallest), GROWTH_MAX),
    line(`${title}: mean, to the smallest size`, ({ time }) => time.mean / smallest.mean, GROWTH_MAX),
    line(`${title}: whole-file comparisons`, ({ comparisons }) => comparisons),
  ]
}

const noChanges = async ({ runs }: Run, subjects: readonly Subject[], state: 'awake' | 'asleep') => {
  progress(`no changes, ${state}`)
  const times = () => ({ sync: new Samples(), remote: new Samples(), local: new Samples() })
  const cells = subjects.map((subject) => ({ subject, ...times() }))
  for (let round = -WARM_UP; round < runs; round += 1) {
    for (const { subject, ...counted } of cells) {
      const { sync, remote, local } = round < 0 ? times() : counted
      const id = 1 + randomInt(noteCount(subject.megabytes))
      await timed(sync, () => subject.local.sync())
      await timed(remote, () => subject.remote.execute(READ, [id]))
      await timed(local, () => subject.local.execute(READ, [id]))
    }
  }
  const line = lineOf(cells)
  return [
    ...(state === 'awake' ? [line('local read by key, µs', ({ local }) => 1_000 * median(local))] : []),
    line(`${state}: read by key at the node, ms`, ({ remote }) => median(remote)),
    line(`${state}: sync without changes, ms`, ({ sync }) => median(sync)),
    line(`${state}: that sync, to the read`, ({ sync, remote }) => median(sync) / median(remote), 3),
  ]
}

const asleep = async (run: Run, subjects: readonly Subject[]): Promise<readonly Line[]> => {
  const { cluster, scrape } = run
  for (const { name } of subjects)
    await eventually(`${name} sleeps`, () => cluster.ask(0, { op: 'hibernate', database: name }))
  await eventually('all replicas have stopped', () => cluster.rqliteds().length === 0)
  const starts = async (): Promise<number> =>
    (await Promise.all(cluster.nodes.map(scrape))).reduce((sum, counters) => sum + counters('node_replica_starts'), 0)
  const before = await starts()
  const lines = await noChanges(run, subjects, 'asleep')
  const woken = (await starts()) - before
  return [...lines, lineOf(subjects)('asleep: replicas that woke, of any size', () => woken, 0)]
}

const countersAt = async (url: string): Promise<(counter: string) => number> => {
  const text = await (await fetch(url, { headers: { connection: 'close' } })).text()
  return (counter) => {
    const name = `dbcluster_${counter}_total`
    if (!text.includes(`# TYPE ${name} `)) throw new Error(`${url} has no ${name}`)
    return [...text.matchAll(new RegExp(`^${name}\\b.* (\\S+)$`, 'gm'))].reduce((sum, [, one]) => sum + Number(one), 0)
  }
}

const median = (samples: Samples): number => samples.percentile(0.5)

/** A line of the report has a figure for each cell. With a target, all figures must meet it. */
const lineOf =
  <Cell>(cells: readonly Cell[]) =>
  (title: string, figureOf: (cell: Cell) => number, max?: number): Line => {
    const figures = cells.map(figureOf)
    const verdict = max === undefined ? ['', ''] : [`≤ ${max}`, Math.max(...figures) <= max ? 'met' : 'missed']
    return [title, ...figures.map((one) => (Number.isInteger(one) ? String(one) : format(one))), ...verdict]
  }
