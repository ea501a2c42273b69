/** Three nodes of a release before the last one are upgraded with a stop of all nodes (invariant I14). The tests follow one another. */
import { cpSync, mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { type Client, createClient } from '@dbcluster/client'
import { LEVEL } from '@dbcluster/protocol'
import { appProgram, eventually, startTestCluster, type TestCluster } from '@dbcluster/testkit'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { allActive, hibernate } from '../support/asleep.js'
import { runCommand } from '../support/command.js'
import { fourthNode } from '../support/fourth-node.js'
import { nodeAt } from '../support/placement.js'
import { manage, rowsOf, type Upgrade } from './rolling-upgrade.js'

const NODES = [0, 1, 2]
const DATABASES = ['asleep', 'awake']
const THE_WAY = /one at a time to each release up to 0\.6\.0 first, or stop all nodes/
/** What each start of a node writes, and the cached hash of its rqlited. */
const OF_A_START = /^(metadata\/|node\.json|node\.lock|audit\.log|rqlited-hash\.json)/

/** The files of a data directory, each with its size and the time of its last change. */
const filesOf = (dataDir: string): readonly string[] =>
  readdirSync(dataDir, { recursive: true, encoding: 'utf8' }).flatMap((name) => {
    const file = OF_A_START.test(name) ? undefined : statSync(join(dataDir, name))
    return file?.isFile() ? `${name} ${file.size} ${file.mtimeMs}` : []
  })

/** Registers the tests. */
export const testStoppedUpgrade = ({ old, level }: Upgrade): void => {
  const NEW = appProgram('node')
  const scratch = mkdtempSync(join(tmpdir(), 'dbcluster-upgrade-'))
  const store = mkdtempSync(join(scratch, 'store-'))
  /** What each database has before the upgrade. */
  const rows: number[] = []
  let cluster: TestCluster
  let oldSdk: Client
  let filesBefore: readonly string[]

  const node = (index: number) => nodeAt(cluster, index)
  const command = (index: number, args: readonly string[], program = appProgram('cli')) =>
    runCommand({ directory: cluster.directory, program }, [...args, '--data-dir', node(index).dataDir])
  const statusAt = (index: number) => cluster.ask(index, { op: 'networkStatus' })
  const readiness = async (index: number) => (await fetch(`${node(index).url}/readyz?majority`)).status
  const stopAll = () => Promise.all(cluster.nodes.filter(({ running }) => running).map((one) => one.kill('SIGTERM')))
  const directories = () => [store, ...cluster.nodes.map(({ dataDir }) => dataDir)]
  const complaints = (): readonly string[] =>
    [...cluster.nodes, cluster.gateway]
      .flatMap(({ output }) => output.split('\n'))
      .filter((line) => /Ignored an invalid|message was refused|Refused a node|banned/i.test(line))

  /** Adds a row to each database through the SDK of the release, and one through its gateway. */
  const write = async (numbers: number[]): Promise<void> => {
    for (const client of [oldSdk, cluster.httpClient()]) {
      const n = numbers.length
      for (const name of DATABASES) await (await client.database(name)).execute('INSERT INTO rows VALUES (?)', [n])
      numbers.push(n)
    }
  }

  /** Reads the replicas of one node. */
  const expectRows = async (index: number, expected = rows): Promise<void> => {
    const statement = { sql: 'SELECT n FROM rows ORDER BY n' }
    for (const database of DATABASES)
      await eventually(`node ${index} has the rows of ${database}`, async () => {
        const { result, meta } = await cluster.answer(index, { op: 'query', database, statement, consistency: 'none' })
        expect([meta.servedBy, result.rows.flat()]).toEqual([node(index).peerId, expected])
        return true
      })
  }

  /** Starts today's release on the directories that the earlier release has left. */
  const upgradeAgain = async (indexes: readonly number[]): Promise<void> => {
    await stopAll()
    for (const [at, directory] of directories().entries()) {
      rmSync(directory, { recursive: true })
      cpSync(join(scratch, String(at)), directory, { recursive: true })
    }
    for (const index of indexes) await node(index).start(NEW)
    await cluster.settled()
  }

  const levelRises = (index: number) =>
    eventually('the level rises', async () => (await statusAt(index)).level === LEVEL, { limitMs: 90_000 })

  beforeAll(async () => {
    const sets = [
      `backup.directory=${store}`,
      'database.hibernation_timeout=1h',
      'http.listen=127.0.0.1:0',
      'http.processes=1',
    ]
    cluster = await startTestCluster({ programs: old, sets })
    const sdk = await import(pathToFileURL(old.sdk).href)
    const bootstrapPeers = cluster.nodes.flatMap(({ multiaddrs }) => multiaddrs)
    oldSdk = sdk.createClient({ bootstrapPeers, networkKey: cluster.networkKey, apiKey: cluster.key })
    for (const name of DATABASES)
      await eventually('the table exists', async () =>
        (await oldSdk.database(name)).execute('CREATE TABLE IF NOT EXISTS rows (n)'),
      )
    await write(rows)
    await hibernate(cluster, 0, 'asleep')
  })

  afterAll(async () => {
    await oldSdk?.close()
    await cluster?.stop()
    rmSync(scratch, { recursive: true, force: true })
  })

  if (level === 4)
    test('no old node or gateway makes a wide token in place of a narrow one', async () => {
      for (const client of [cluster.httpClient(), cluster.client()])
        for (const options of [{ rowsOnly: true }, { tables: ['rows'] }])
          await expect(client.tokens.create('awake', options)).rejects.toMatchObject({
            code: expect.stringMatching(/UPGRADE_REQUIRED|INVALID_REQUEST/),
          })
    })

  test('doctor names the way before the restart', async () => {
    const { stdout } = await runCommand(cluster, ['doctor', '--config', join(cluster.directory, 'node-2.yaml')])
    expect(stdout).toContain(`${node(2).dataDir} has level ${level}`)
    expect(stdout).toMatch(new RegExp(`the network of \\S+ has level ${level}`))
    expect(stdout).toMatch(THE_WAY)
  })

  test('a node beside the old ones names them and the way', async () => {
    await node(2).kill('SIGTERM')
    filesBefore = filesOf(node(2).dataDir)
    await node(2).start(NEW)
    await cluster.settled()
    const reason = new RegExp(`has level ${level}, and this release needs level 6; .+ is too old, .+ is too old`)
    await eventually('its log names the way', () => THE_WAY.test(node(2).output))
    await expect(
      cluster.ask(2, { op: 'query', database: 'asleep', statement: { sql: 'SELECT 1' } }),
    ).rejects.toMatchObject({
      code: 'NOT_ADMITTED',
      message: expect.stringMatching(reason),
      hint: expect.stringMatching(THE_WAY),
    })
    for (const [args, code] of [
      [['status'], 1],
      [['node', 'list'], 0],
    ] as const) {
      const shown = await command(2, args)
      expect(shown).toMatchObject({ code, stdout: expect.stringMatching(reason) })
      expect(shown.stdout).toMatch(THE_WAY)
    }
    expect(await readiness(2)).toBe(503)
  })

  test('meanwhile the SDK and the gateway of the release use the other nodes', async () => {
    for (const _ of NODES) await write(rows)
    await expectRows(0)
  })

  test('that node has changed nothing, and the old release runs on its directory again', async () => {
    expect(node(2).rqliteds()).toEqual([])
    await node(2).kill('SIGTERM')
    const filesAfter = filesOf(node(2).dataDir)
    await node(2).start(old.node)
    await cluster.settled()
    for (const name of DATABASES) await allActive(cluster, 2, name)
    await expectRows(2)
    expect(filesAfter).toEqual(filesBefore)
    expect(complaints()).toEqual([])
  })

  test('a dormant node stops the replicas that have outlived a killed node', async () => {
    await node(2).kill('SIGKILL')
    expect(node(2).rqliteds()).toHaveLength(DATABASES.length)
    await node(2).start(NEW)
    expect(node(2).rqliteds()).toEqual([])
    await node(2).kill('SIGTERM')
    await node(2).start(old.node)
    await cluster.settled()
    for (const name of DATABASES) await allActive(cluster, 2, name)
    await expectRows(2)
  })

  test('an empty node names the way, and does not become a member', async () => {
    const empty = await fourthNode(cluster)
    await empty.start(NEW)
    await eventually('its log names the way', () => THE_WAY.test(empty.output)).finally(() => empty.kill('SIGTERM'))
    for (const index of NODES) expect((await statusAt(index)).nodes).toHaveLength(NODES.length)
    expect(complaints()).toEqual([])
  })

  test('after a stop of all nodes, they serve as soon as the last one has started', async () => {
    await hibernate(cluster, 0, 'asleep')
    await stopAll()
    for (const [at, directory] of directories().entries())
      cpSync(directory, join(scratch, String(at)), { recursive: true })
    for (const index of [0, 1]) await node(index).start(NEW)
    await cluster.settled()
    expect(await statusAt(0)).toMatchObject({ level, waiting: { reason: expect.stringMatching(/ is down/) } })
    expect(cluster.rqliteds()).toEqual([])
    await node(2).start(NEW)
    for (const index of NODES) await levelRises(index)
    for (const index of NODES) await expectRows(index)
    expect(await readiness(0)).toBe(200)
    expect(node(0).output.split('waits for the upgrade of its network').at(-1)).toContain('Node is ready')
  })

  test('the SDK, the gateway and the command of the release work, and the history runs', async () => {
    // A database from below level 3 has no history until its first image is stored.
    await eventually('the history has begun', async () => {
      const { notes } = await cluster.ask(0, { op: 'previewRestore', database: 'awake', atMs: Date.now() })
      return notes.length === 0
    })
    const more = [...rows]
    await write(more)
    await expectRows(1, more)
    await eventually('the writes are in a pack', () => readdirSync(store).includes('packs'))
    await cluster.client().backups.restore('awake', { as: 'replayed', at: new Date() })
    expect(readdirSync(node(0).dataDir)).toContain('leases.json')
    expect(await rowsOf(oldSdk, 'replayed')).toEqual(more)
    if (level >= 3) await manage(oldSdk, 'old-sdk')
    expect((await command(0, ['node', 'list'], old.command)).stdout.match(/ healthy /g)).toHaveLength(NODES.length)
    expect((await command(0, ['db', 'list'], old.command)).stdout).toMatch(/^demo_awake +active/m)
    expect(complaints()).toEqual([])
  })

  if (level >= 4)
    test('a narrow token stays narrow at the gateway of the release', async () => {
      const { token } = await cluster.client().tokens.create('awake', { rowsOnly: true })
      await using client = createClient({ url: cluster.gateway.url, token })
      const db = await client.database('awake')
      await db.query('SELECT count(*) FROM rows')
      await expect(db.query('SELECT * FROM sqlite_schema')).rejects.toMatchObject({ code: 'SQL_FORBIDDEN' })
    })

  test('a node that goes back now is refused, and returns when it is upgraded again', async () => {
    await node(2).kill('SIGTERM')
    if (level > 1) await expect(node(2).start(old.node)).rejects.toThrow(`has level ${LEVEL}`)
    else {
      // This release reads no marks of a level, so only the members can refuse it.
      await node(2).start(old.node)
      await eventually('the list names it', async () =>
        (await command(0, ['node', 'list'])).stdout.includes('refuses these nodes'),
      )
      expect(node(0).output).toMatch(new RegExp(`Refused a node of an older release.*${node(2).peerId}`))
      await node(2).kill('SIGTERM')
    }
    await node(2).start(NEW)
    await allActive(cluster, 2, 'awake')
  })

  test('a dead member holds the level back until it is forgotten', async () => {
    await upgradeAgain([0, 1])
    expect((await command(0, ['node', 'list'])).stdout).toMatch(/ is down\.\n.*dbcluster node forget/)
    expect(await command(0, ['node', 'forget', node(2).peerId])).toMatchObject({ code: 0 })
    await levelRises(0)
    const more = [...rows]
    await expectRows(0)
    await write(more)
    await expectRows(1, more)
  })

  test('the only survivor recovers the network, and then its databases', async () => {
    await upgradeAgain([0])
    expect(await command(0, ['network', 'recover', '--yes'])).toMatchObject({ code: 0 })
    await levelRises(0)
    for (const database of DATABASES) await cluster.ask(0, { op: 'recover', database, confirm: database })
    await expectRows(0)
  })
}
