import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { LIMITS, type TransferStatus } from '@dbcluster/protocol'
import {
  eventually,
  halfInTurn,
  inTurn,
  PLAYS_ALL,
  type ProcessRef,
  processesBelow,
  signalProcess,
  type TestCluster,
} from '@dbcluster/testkit'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { makeLargeFile, SUMMARY } from '../support/large-file.js'
import { killAll, leaderOf, nodeAt } from '../support/placement.js'
import { deleteAll } from '../support/rows.js'
import { nothingLeft, transferFiles } from '../support/transfer-files.js'

/** So much that each step lasts long enough to be met. */
const FILE_BYTES = PLAYS_ALL ? 40_000_000 : 16_000_000
const VICTIM = 0
const WITNESS = 1

/** Nodes and their processes are killed in a transfer. Databases must not sleep by themselves. */
export const describeKilledTransfers = (of: () => TestCluster, folder: string): void =>
  describe('killed transfers', () => {
    let cluster: TestCluster
    /** The file that every test imports. */
    let file: Buffer
    let whole: unknown

    beforeAll(async () => {
      cluster = of()
      makeLargeFile(join(folder, 'killed.sqlite'), FILE_BYTES)
      file = readFileSync(join(folder, 'killed.sqlite'))
      await importFile('reference')
      whole = await contentOf('reference')
    })
    afterAll(() => deleteAll(cluster))

    const contentOf = async (database: string, node = WITNESS): Promise<unknown> =>
      (await cluster.ask(node, { op: 'query', database, statement: { sql: SUMMARY } })).rows

    const importFile = (database: string): Promise<unknown> =>
      cluster.client(WITNESS).databases.import(database, new Uint8Array(file), { replace: true })

    /** Sends this share of the file to the node that will be disturbed. */
    const upload = async (database: string, share = 1): Promise<TransferStatus> => {
      const status = await cluster.ask(VICTIM, { op: 'import', database, replace: true, bytes: file.length })
      const { transfer } = status
      for (let at = 0; at < share * file.length; at += LIMITS.partBytes) {
        const bytes = new Uint8Array(file.subarray(at, at + LIMITS.partBytes))
        await cluster.ask(VICTIM, { op: 'writePart', transfer, at, bytes })
      }
      return status
    }

    /** The directory of the replica that a file makes on this node. One that replaces another is made beside it. */
    const madeOn = (node: number, database: string): string =>
      join(nodeAt(cluster, node).dataDir, `${cluster.app}_${database}${database.startsWith('replaced') ? '.next' : ''}`)

    /** Each step of an import, and how to know that it is under way. */
    const STEPS: readonly (readonly [string, (database: string) => Promise<unknown>])[] = [
      ['while the file is sent', (database) => upload(database, 0.5)],
      [
        'while the file is loaded',
        async (database) => {
          await upload(database)
          await eventually('it is loaded', () => transferFiles(cluster).some((path) => path.endsWith('.part/result')), {
            everyMs: 1,
          })
        },
      ],
      [
        'while a lone rqlited opens it',
        async (database) => {
          await upload(database)
          await eventually('rqlited has started', () => existsSync(join(madeOn(VICTIM, database), 'process.json')), {
            everyMs: 1,
          })
        },
      ],
      [
        'while the other replicas get it',
        async (database) => {
          await upload(database)
          const received = join(madeOn(WITNESS, database), 'rqlite', 'rsnapshots', '1-1-0.db')
          await eventually('a part has arrived', () => existsSync(received), { everyMs: 1 })
        },
      ],
    ]

    /** The database is there as a whole, or as it was before; nothing is left of the attempt, and the next one works. */
    const isSound = async (database: string, before: unknown): Promise<void> => {
      const { databases } = await cluster.ask(WITNESS, { op: 'list' })
      if (before !== undefined || databases.includes(database))
        expect([before, whole]).toContainEqual(await eventually('it is served', () => contentOf(database)))
      await nothingLeft(cluster)
      await eventually('the next attempt works', async () => importFile(database))
      expect(await contentOf(database)).toEqual(whole)
      await nothingLeft(cluster)
      await eventually('no directory of another attempt is left', () =>
        cluster.nodes.every(({ dataDir }) => !readdirSync(dataDir).includes(`${cluster.app}_${database}.next`)),
      )
      // Otherwise the node would recover it after each later kill.
      await eventually('it is deleted', () => cluster.ask(WITNESS, { op: 'delete', database }))
    }

    describe.each(halfInTurn(STEPS))('the node is killed %s', (step, reach) => {
      const name = step.replaceAll(' ', '-')
      const shift = Math.floor(STEPS.findIndex(([one]) => one === step) / 2)

      test.each(inTurn(['new', 'replaced'], shift))('of a database that is %s', async (kind) => {
        const database = `${kind}-${name}`
        let before: unknown
        if (kind === 'replaced') {
          const sql = ['CREATE TABLE blobs (content)', "INSERT INTO blobs VALUES ('old')"]
          await cluster.ask(WITNESS, { op: 'transaction', database, statements: sql.map((one) => ({ sql: one })) })
          before = await contentOf(database)
        }
        await reach(database)
        await nodeAt(cluster, VICTIM).kill('SIGKILL')
        await nodeAt(cluster, VICTIM).start()
        await cluster.settled()
        await isSound(database, before)
      })
    })

    /** Holds the process that works on a file for this node: its step is under way for as long as a test needs. */
    const holdCopier = async (node: number): Promise<ProcessRef> => {
      const copier = await eventually(
        'a process works on a file',
        () =>
          processesBelow(nodeAt(cluster, node).pid).find(({ pid }) =>
            readFileSync(`/proc/${pid}/cmdline`, 'latin1').includes('copies.js'),
          ),
        { everyMs: 1 },
      )
      signalProcess(copier, 'SIGSTOP')
      return copier
    }

    const KILLED = { code: 'OVERLOADED', hint: expect.stringContaining('memory') }

    /** Follows a transfer to its end. @throws DbClusterError why it failed */
    const follow = async ({ transfer }: TransferStatus, node = VICTIM): Promise<TransferStatus> => {
      for (;;) {
        const status = await cluster.ask(node, { op: 'transfer', transfer })
        if (['done', 'ready'].includes(status.phase)) return status
      }
    }

    /** An export whose process is held, and that is followed through another node. */
    const heldExport = async () => {
      const worker = await leaderOf(cluster, WITNESS, 'reference')
      const other = (worker + 1) % cluster.nodes.length
      const beginning = cluster.ask(worker, { op: 'export', database: 'reference', format: 'sqlite' })
      const copier = await holdCopier(worker)
      const status = await beginning
      return { worker, other, copier, ended: follow(status, other).catch((error: unknown) => error), ...status }
    }

    /** The database has all that it had, and can be exported. */
    const exportsAgain = async (node: number): Promise<void> => {
      expect(await eventually('it is served', () => contentOf('reference', node))).toEqual(whole)
      const database = await cluster.client(node).database('reference')
      expect((await new Response(await database.export()).blob()).size).toBeGreaterThan(FILE_BYTES)
    }

    describe('the process that works on a file is killed', () => {
      test('in an import: the error says so, and nothing is left', async () => {
        const status = await upload('child-killed')
        const ended = expect(follow(status)).rejects.toMatchObject(KILLED)
        signalProcess(await holdCopier(VICTIM), 'SIGKILL')
        await ended
        await cluster.ask(VICTIM, { op: 'endTransfer', transfer: status.transfer })
        await isSound('child-killed', undefined)
      })

      test('in an export: the same, and the database serves on', async () => {
        const { other, copier, ended, transfer } = await heldExport()
        signalProcess(copier, 'SIGKILL')
        expect(await ended).toMatchObject(KILLED)
        await cluster.ask(other, { op: 'endTransfer', transfer })
        await exportsAgain(other)
        await nothingLeft(cluster)
      })
    })

    test('the node is killed in an export: the error says what to do, and the next export works', async () => {
      const { worker, other, copier, ended, transfer } = await heldExport()
      await killAll(nodeAt(cluster, worker))
      signalProcess(copier, 'SIGCONT')
      await ended
      const error = { code: 'NODE_UNREACHABLE', hint: expect.stringMatching(/^begin again/) }
      await expect(cluster.ask(other, { op: 'transfer', transfer })).rejects.toMatchObject(error)
      await exportsAgain(other)
      await nodeAt(cluster, worker).start()
      await cluster.settled()
      await nothingLeft(cluster)
    })
  })
