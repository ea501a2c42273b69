import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { cpSync, readFileSync, rmSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { LIMITS, type TransferStatus } from '@dbcluster/protocol'
import type { SmallDisk } from '@dbcluster/rqlite/small-disk'
import { appProgram, eventually, type TestCluster } from '@dbcluster/testkit'
import { afterEach, beforeAll, describe, expect, test } from '@jest/globals'
import { hibernate } from '../support/asleep.js'
import { makeLargeFile, SUMMARY } from '../support/large-file.js'
import { leaderOf, nodeAt } from '../support/placement.js'
import { replicasOf } from '../support/rqlite-view.js'
import { nothingLeft, transferFiles } from '../support/transfer-files.js'

const MIB = 1024 * 1024
const FILE_BYTES = 16 * MIB
/** A node keeps 256 MiB free; an import takes three times its file. */
export const DISK_BYTES = 640 * MIB
const SMALL = 2

/** Disks fill up and clients go away. The last node moves to `disk` and stays there. Databases must not sleep by themselves. */
export const describeBrokenOffTransfers = (of: () => TestCluster, folder: string, disk: SmallDisk | undefined): void =>
  describe('transfers that are broken off', () => {
    /** Where the machine allows no mounts they are reported as skipped. */
    const { skip } = test
    const onDisk = disk === undefined ? skip : test

    let cluster: TestCluster
    let file: Buffer
    let whole: unknown

    beforeAll(async () => {
      cluster = of()
      makeLargeFile(join(folder, 'large.sqlite'), FILE_BYTES)
      file = readFileSync(join(folder, 'large.sqlite'))
      if (disk !== undefined) {
        const node = nodeAt(cluster, SMALL)
        await node.kill('SIGTERM')
        cpSync(node.dataDir, disk.path, { recursive: true, filter: (path) => !path.includes('/quarantine/') })
        rmSync(node.dataDir, { recursive: true })
        symlinkSync(disk.path, node.dataDir)
        await node.start()
        await cluster.settled()
      }
      await cluster.client(0).databases.import('reference', new Uint8Array(file))
      whole = await contentOf('reference')
    })
    afterEach(async () => {
      await disk?.free()
      const node = nodeAt(cluster, SMALL)
      if (!node.running) await node.start()
      await cluster.settled()
    })

    const contentOf = async (database: string): Promise<unknown> =>
      (await cluster.ask(0, { op: 'query', database, statement: { sql: SUMMARY } })).rows

    const begin = (database: string): Promise<TransferStatus> =>
      cluster.ask(SMALL, { op: 'import', database, bytes: file.length })

    const send = async ({ transfer }: TransferStatus, from = 0, to = file.length): Promise<void> => {
      for (let at = from; at < to; at += LIMITS.partBytes) {
        const bytes = new Uint8Array(file.subarray(at, at + LIMITS.partBytes))
        await cluster.ask(SMALL, { op: 'writePart', transfer, at, bytes })
      }
    }

    const follow = async ({ transfer }: TransferStatus): Promise<TransferStatus> => {
      for (;;) {
        const status = await cluster.ask(SMALL, { op: 'transfer', transfer })
        if (['done', 'ready'].includes(status.phase)) return status
      }
    }

    const FULL = { code: 'DISK_FULL', hint: expect.stringMatching(/free some space|delete files/) }

    /** SQL text that takes all the room there is. */
    const ENDLESS = `CREATE TABLE blobs (content BLOB);
  INSERT INTO blobs WITH n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT randomblob(100000) FROM n;`

    /** Nothing came of the attempt, and the next one works. */
    const worksNext = async (database: string): Promise<void> => {
      await nothingLeft(cluster)
      expect((await cluster.ask(0, { op: 'list' })).databases).not.toContain(database)
      await disk?.free()
      const status = await eventually('there is room again', () => begin(database))
      await send(status)
      expect(await follow(status)).toMatchObject({ phase: 'done', tables: 1 })
      await cluster.ask(SMALL, { op: 'endTransfer', transfer: status.transfer })
      expect(await contentOf(database)).toEqual(whole)
      await nothingLeft(cluster)
    }

    describe('the disk of the node that gets the file', () => {
      onDisk('has no room: the import is refused before anything is sent', async () => {
        await disk?.fill(300 * MIB)
        await expect(begin('no-room')).rejects.toMatchObject(FULL)
        await worksNext('no-room')
      })

      onDisk('fills up while the file is sent', async () => {
        const status = await begin('sent')
        await send(status, 0, FILE_BYTES / 2)
        await disk?.fill(100 * MIB)
        await expect(send(status, FILE_BYTES / 2)).rejects.toMatchObject(FULL)
        await cluster.ask(SMALL, { op: 'endTransfer', transfer: status.transfer })
        await worksNext('sent')
      })

      onDisk('fills up while the file is loaded: that ends before the node and its replicas lack room', async () => {
        const { pid } = nodeAt(cluster, SMALL)
        const replicas = replicasOf(cluster, 'reference')
        await expect(cluster.client(SMALL).databases.import('loaded', ENDLESS)).rejects.toMatchObject(FULL)
        expect(nodeAt(cluster, SMALL).pid).toBe(pid)
        expect(replicasOf(cluster, 'reference')).toEqual(replicas)
        await worksNext('loaded')
      })

      onDisk('has no room for an export: the error says so, and the database is as it was', async () => {
        await hibernate(cluster, 0, 'reference')
        await disk?.fill(260 * MIB)
        const ended = cluster.ask(SMALL, { op: 'export', database: 'reference', format: 'sqlite' }).then(follow)
        await expect(ended).rejects.toMatchObject(FULL)
        await disk?.free()
        expect(await contentOf('reference')).toEqual(whole)
        await nothingLeft(cluster)
      })
    })

    describe('a client goes away', () => {
      const headers = (): Record<string, string> => ({ 'x-api-key': cluster.key })

      test('while it sends a file as one request', async () => {
        const leaving = new AbortController()
        const body = new ReadableStream<Uint8Array>({
          start: (controller) => controller.enqueue(new Uint8Array(file.subarray(0, FILE_BYTES / 2))),
        })
        const url = `${nodeAt(cluster, 0).url}/v1/database/import?database=left`
        const init = { method: 'POST', headers: headers(), body, duplex: 'half', signal: leaving.signal } as const
        const answer = expect(fetch(url, init)).rejects.toThrow()
        await eventually('half of it has arrived', () =>
          transferFiles(cluster).some((path) => path.endsWith('/upload')),
        )
        leaving.abort()
        await answer
        await nothingLeft(cluster)
      })

      test('while it reads an export', async () => {
        const response = await fetch(`${nodeAt(cluster, 0).url}/v1/database/export?database=reference`, {
          headers: headers(),
        })
        const reader = response.body?.getReader()
        expect((await reader?.read())?.done).toBe(false)
        expect(transferFiles(cluster)).not.toEqual([])
        await reader?.cancel()
        await nothingLeft(cluster)
      })

      test('without a word: its files are deleted after a minute without requests', async () => {
        const args = ['db', 'import', 'killed', '-', '--url', nodeAt(cluster, 0).url]
        const child = spawn(process.execPath, [appProgram('cli'), ...args], {
          env: { HOME: folder, DBCLUSTER_API_KEY: cluster.key },
          stdio: ['pipe', 'ignore', 'ignore'],
        })
        child.stdin.on('error', () => undefined) // its end is what this is about
        child.stdin.write(file.subarray(0, FILE_BYTES / 2))
        await eventually('half of it has arrived', () =>
          transferFiles(cluster).some((path) => path.endsWith('/upload')),
        )
        child.kill('SIGKILL')
        await once(child, 'exit')
        expect(transferFiles(cluster)).not.toEqual([])
        await nothingLeft(cluster)
        expect((await cluster.ask(0, { op: 'list' })).databases).not.toContain('killed')
      })
    })

    test('a node that stops during an upload hands its leaders over at once', async () => {
      await cluster.ask(0, { op: 'wake', database: 'reference' })
      const node = nodeAt(cluster, await leaderOf(cluster, 0, 'reference'))
      const other = (node.index + 1) % cluster.nodes.length
      const leaving = new AbortController()
      const body = new ReadableStream<Uint8Array>({
        start: (controller) => controller.enqueue(new Uint8Array(file.subarray(0, FILE_BYTES / 2))),
      })
      const headers = { 'x-api-key': cluster.key }
      const init = { method: 'POST', headers, body, duplex: 'half', signal: leaving.signal } as const
      let isOver = false
      const upload = Promise.allSettled([fetch(`${node.url}/v1/database/import?database=stopped`, init)]).then(() => {
        isOver = true
      })
      await eventually('half of it has arrived', () => transferFiles(cluster).some((path) => path.endsWith('/upload')))
      const stopped = node.kill('SIGTERM')
      await eventually('another node leads', async () => (await leaderOf(cluster, other, 'reference')) !== node.index)
      const wasOver = isOver
      leaving.abort()
      await Promise.all([upload, stopped])
      const { exit } = node
      await node.start()
      expect({ wasOver, exit }).toEqual({ wasOver: false, exit: { code: 0, signal: null } })
    })
  })
