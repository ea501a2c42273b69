import { existsSync, readdirSync, readFileSync, watch, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { eventually, type TestCluster, type TestNode } from '@dbcluster/testkit'
import { beforeAll, describe, expect, test } from '@jest/globals'
import { hibernate } from '../support/asleep.js'
import { killAll } from '../support/placement.js'
import { makeRowsSoon, rowsAt, writeSoon } from '../support/rows.js'

const database = 'shop'
const MARK = 'snapshot.unsynced'

/** The tests of `@dbcluster/rqlite` cut a real disk at each step. This one shows that whole nodes need no operator afterwards. */
export const describePowerCut = (of: () => TestCluster): void =>
  describe('a power cut', () => {
    let cluster: TestCluster
    beforeAll(() => {
      cluster = of()
    })

    const directoryOf = ({ dataDir }: TestNode): string => join(dataDir, `${cluster.app}_${database}`)
    const isMarked = (node: TestNode): boolean => existsSync(join(directoryOf(node), MARK))

    /** Ends all processes while the database falls asleep. Each node is stopped as soon as it begins a snapshot. */
    const cutDuringSleep = async (): Promise<void> => {
      const watchers = cluster.nodes.map((node) =>
        watch(directoryOf(node), (_, name) => name === MARK && isMarked(node) && process.kill(node.pid, 'SIGSTOP')),
      )
      await cluster.ask(0, { op: 'hibernate', database }, { timeoutMs: 3_000 }).catch(() => undefined)
      for (const watcher of watchers) watcher.close()
      await Promise.all(cluster.nodes.map(killAll))
    }

    /** The machine has started again, and no page of the marked snapshot has reached the disk. */
    const loseSnapshot = (node: TestNode): void => {
      const directory = directoryOf(node)
      for (const path of readdirSync(directory, { recursive: true, encoding: 'utf8' }).map((name) =>
        join(directory, name),
      )) {
        if (/\/snapshot\.(?:un)?synced$/.test(path))
          writeFileSync(path, JSON.stringify({ ...JSON.parse(readFileSync(path, 'utf8')), boot: 'an earlier one' }))
        if (/\/rsnapshots\/[^/]+\.db$/.test(path)) writeFileSync(path, readFileSync(path).fill(0))
      }
    }

    test('after a power cut in the snapshots of a majority, the nodes serve all rows by themselves', async () => {
      const rows = [0]
      await makeRowsSoon(cluster, database, rows)
      await hibernate(cluster, 0, database)
      for (let marked: readonly TestNode[] = []; marked.length < 2; ) {
        await writeSoon(cluster, 0, database, rows.length)
        rows.push(rows.length)
        await cutDuringSleep()
        marked = cluster.nodes.filter(isMarked)
        for (const node of marked) loseSnapshot(node)
        await Promise.all(cluster.nodes.map((node) => node.start()))
        await cluster.settled()
        for (const { index } of cluster.nodes)
          expect(await eventually('it serves', () => rowsAt(cluster, index, database))).toEqual(rows)
        for (const node of marked)
          await eventually('it has gone back', () => node.output.includes('A snapshot was interrupted'))
      }
    })
  })
