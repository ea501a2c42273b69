import { readFileSync } from 'node:fs'
import { createServer, type Server } from 'node:net'
import { join } from 'node:path'
import type { CapacityResult } from '@dbcluster/protocol'
import { eventually, PLAYS_ALL, processesBelow, startTestCluster, type TestCluster } from '@dbcluster/testkit'
import { afterEach, describe, expect, test } from '@jest/globals'
import { hibernate } from '../support/asleep.js'
import { runCommand } from '../support/command.js'
import { nodeAt } from '../support/placement.js'

let cluster: TestCluster
const listeners: Server[] = []
afterEach(async () => {
  for (const listener of listeners.splice(0)) listener.close()
  await cluster?.stop()
})

const configFile = (node: number): string => join(cluster.directory, `node-${node}.yaml`)
const configOf = (node: number): { database: Record<string, number> } =>
  JSON.parse(readFileSync(configFile(node), 'utf8'))

/** Starts one node for each number of places. */
const start = async (places: readonly number[]): Promise<void> => {
  const databasesMax = Math.max(...places)
  const sets = ['database.hibernation_timeout=0', 'discovery.health_check_interval=5s']
  const launcher = (node: number) => ['env', `DBCLUSTER_DATABASE__MAX_DATABASES=${places[node]}`]
  cluster = await startTestCluster({ nodes: places.length, databasesMax, gateway: false, sets, launcher })
}

/** Listens, as another program would, on all but `left` ports of one range of a node that has no replicas yet. */
const takePorts = async (node: number, kind: 'http' | 'raft', left: number): Promise<void> => {
  const { [`port_range_${kind}_start`]: first = 0, [`port_range_${kind}_end`]: last = 0 } = configOf(node).database
  for (let port = first + left; port <= last; port += 1) {
    const listener = createServer((socket) => socket.destroy())
    listeners.push(listener)
    await new Promise<void>((resolve, reject) => listener.once('error', reject).listen(port, '127.0.0.1', resolve))
  }
}

const command = async (...args: readonly string[]): Promise<string> => {
  const { code, stdout, stderr } = await runCommand(cluster, [
    'capacity',
    '--data-dir',
    nodeAt(cluster, 0).dataDir,
    ...args,
  ])
  expect({ code, stderr }).toEqual({ code: 0, stderr: '' })
  return stdout
}

const capacity = async (...args: readonly string[]): Promise<CapacityResult> =>
  JSON.parse(await command('--json', ...args))

/** Creates a database, and waits until node 0 knows how many replicas each node has. @returns the error if it is refused */
const create = async (number: number): Promise<unknown> => {
  try {
    await cluster.ask(0, { op: 'open', database: `db${number}` }, { timeoutMs: 60_000 })
  } catch (error) {
    return error
  }
  for (const { index } of cluster.nodes) {
    await eventually(`node ${index} counts all replicas`, async () => {
      const { nodes } = await cluster.ask(index, { op: 'networkStatus' })
      return nodes.reduce((sum, node) => sum + node.databases, 0) === 3 * number
    })
  }
  return undefined
}

/** Waits until each replica of a new database runs or has failed. @returns the first that has failed */
const failedReplica = async (number: number): Promise<unknown> => {
  const settled = await eventually('no replica still starts', async () => {
    const { replicas } = await cluster.ask(0, { op: 'status', database: `db${number}` })
    return replicas.every(({ status }) => status === 'active' || status === 'failed') && replicas
  })
  return settled.find(({ status }) => status === 'failed')
}

const PRESENT = 2
/** The databases that fit one node. With fewer, the varying memory of the nodes themselves would decide the comparison. */
const ROOM = PLAYS_ALL ? 12 : 8

/** Creates a few databases. @returns what capacity says once it has measured all their replicas */
const begin = async (): Promise<CapacityResult> => {
  for (let number = 1; number <= PRESENT; number += 1) expect(await create(number)).toBeUndefined()
  return await eventually('capacity has measured the replicas', async () => {
    const result = await capacity()
    const isMeasured = result.basis.some(({ name, measured }) => name === 'memory of an awake replica' && measured)
    return isMeasured && result.silent_nodes.length === 0 && result
  })
}

/** @returns also the most memory that it saw: the heap of a node shrinks at unforeseeable moments */
const fillUp = async (
  add = create,
): Promise<{ readonly created: number; readonly refusal: unknown; readonly memory: number }> => {
  for (let created = 0, memory = 0; ; created += 1) {
    const refusal = await add(PRESENT + created + 1)
    memory = Math.max(memory, realMemory())
    if (refusal !== undefined) return { created, refusal, memory }
  }
}

const figure = ({ basis }: CapacityResult, wanted: string): number =>
  basis.find(({ name }) => name === wanted)?.value ?? Number.NaN

const mappingsOf = (pid: number): string => {
  try {
    return readFileSync(`/proc/${pid}/smaps_rollup`, 'utf8')
  } catch {
    return '' // it has just ended
  }
}

/** The memory of all processes of all nodes, from the kernel's page tables. The nodes read other files. */
const realMemory = (): number =>
  cluster.nodes
    .flatMap(({ pid }) => [pid, ...processesBelow(pid).map((child) => child.pid)])
    .map((pid) => /^Anonymous:\s+(\d+)/m.exec(mappingsOf(pid))?.[1])
    .reduce((sum, kib) => sum + 1024 * Number(kib ?? 0), 0)

const expectMemory = (predicted: number, real: number): void => {
  process.stdout.write(`memory: ${Math.round(predicted / 1e6)} MB predicted, ${Math.round(real / 1e6)} MB taken\n`)
  expect(Math.abs(predicted / real - 1)).toBeLessThan(0.2)
}

describe('a network that is filled until it refuses', () => {
  test('runs out of places when capacity said so, and takes the memory that it predicted', async () => {
    await start([ROOM, ROOM, ROOM, ROOM / 2 - 1])
    const before = await begin()
    expect(before.network.first_limit).toBe('places')
    expect(before.node_loss.fits).toBe(true)

    const { created, refusal, memory } = await fillUp()
    expect(refusal).toMatchObject({ code: 'INSUFFICIENT_NODES', hint: expect.stringContaining('max_databases') })
    expect(created).toBe(before.network.fits)
    const ofNodes = 4 * figure(before, 'peak memory of a node itself')
    expectMemory(ofNodes + 3 * (PRESENT + created) * figure(before, 'memory of an awake replica'), memory)

    // A sleeping database keeps its places and gives up its ports, and a look at the capacity does not wake it.
    await hibernate(cluster, 0, 'db1')
    // A node reuses its list of listening ports for a few seconds.
    const full = await eventually(
      'the ports of db1 are free',
      async () => {
        const result = await capacity()
        expect(result.network.resources.ports.used).toBe(3 * (result.databases - 1))
        return result
      },
      { everyMs: 2_000 },
    )
    expect(full).toMatchObject({ summary: 'No more databases fit. Places end first.', node_loss: { fits: false } })
    expect(cluster.rqliteds().filter(({ database }) => database === 'demo_db1')).toEqual([])
    // All four nodes are on this machine.
    expect(full.network.resources.processor.total).toBe(full.nodes[0]?.resources.processor.total)
  }, 240_000)

  test('runs out of ports when capacity said so, if other programs listen on some', async () => {
    await start([20, 20, 20])
    await takePorts(1, 'raft', ROOM)
    await takePorts(2, 'http', ROOM + 3)
    const before = await begin()
    expect(before.summary).toBe(`${ROOM - PRESENT} more databases fit. Ports end first.`)
    expect(before.node_loss.summary).toContain('the databases keep working. A further node is needed')
    const { plan } = await capacity('--databases', String(ROOM), '--awake', '100%')

    // A creation needs no ports, so the shortage shows at the first wake.
    const { created, refusal, memory } = await fillUp(async (number) => (await create(number)) ?? failedReplica(number))
    expect(refusal).toMatchObject({ peer_id: nodeAt(cluster, 1).peerId, raft_port: 0 })
    expect(created).toBe(before.network.fits)
    expectMemory((plan?.nodes ?? 0) * (plan?.per_node.memory.used ?? 0), memory)

    await nodeAt(cluster, 2).kill('SIGKILL')
    expect(await command()).toMatch(/^No database can be created: it needs 3 nodes, and 2 can take replicas/)
  }, 240_000)
})
