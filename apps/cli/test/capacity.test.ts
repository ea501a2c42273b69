import type { CapacityPlan, CapacityResult, Headroom } from '@dbcluster/protocol'
import { expect, test } from '@jest/globals'
import { Command } from 'commander'
import { addCapacityCommand } from '../src/commands/capacity/capacity.js'
import { describeCapacity } from '../src/commands/capacity/text.js'
import { percentOption, sizeOption } from '../src/terminal/options.js'

const directory = '/nowhere'
const LONG = 'A long sentence. '.repeat(10).trim()

const ROOM: Headroom = {
  resources: {
    places: { used: 4_000, total: 5_600, fits: 1_600 },
    ports: { used: 4_000, total: 11_200, fits: 7_200 },
    memory: { used: 10e9, total: 50e9, fits: null },
    processor: { used: 13, total: 16, fits: 1_500 },
    disk: { used: 1e12, total: 2e12, fits: 19_999 },
  },
  ...{ first_limit: 'processor', fits: 1_500, disk_full_at: '2027-01-12T13:46:06.000Z' },
}
const NODE = { ...ROOM, name: 'a-long-name.of-a-machine.example.com', replicas: 4_000, awake: 1_000 }
const RESULT: CapacityResult = {
  ...{ summary: LONG, databases: 4_000, replication_factor: 3, network: ROOM, silent_nodes: ['peer-dddd'] },
  nodes: ['peer-aaaa', 'peer-bbbb'].map((id) => ({ ...NODE, peer_id: id })),
  node_loss: { peer_id: 'peer-aaaa', fits: false, summary: LONG },
  basis: [{ name: 'processor of an awake replica', value: 0.008, unit: 'cores', measured: false }],
}
const PLAN: CapacityPlan = {
  ...{ databases: 5_000, awake_share: 0.05, size_bytes: 20e6, nodes: 7, first_limit: 'disk', warnings: [LONG] },
  per_node: ROOM.resources,
  configuration: 'database:\n  max_databases: 5600\n',
}

const tooLong = (text: string): readonly string[] => text.split('\n').filter((line) => line.length > 80)

test('the state fits 80 columns, with nodes of one name kept apart', () => {
  const text = describeCapacity(RESULT)
  expect(tooLong(text)).toEqual([])
  expect(text).toMatch(/^processor +13 cores +16 cores +81% +1,500 \(first limit\)$/m)
  expect(text).toMatch(/^memory +10 GB +50 GB +20% +no limit$/m)
  expect(text).toMatch(/…bbbb +4000\/5600 +1000 +10 GB +13.00 +50% +1,500 \(processor\)$/m)
  expect(text).toMatch(/awake replica +0.008 cores +default$/m)
  expect(text.replaceAll('\n', ' ')).toMatch(/full on 2027-01-12 at 13:46 UTC.*1 node that did not answer: peer-dddd/)
})

test('a plan names its nodes and ends with the configuration, unless no number of nodes is enough', () => {
  const text = describeCapacity({ ...RESULT, plan: PLAN })
  expect(tooLong(text)).toEqual([])
  expect(text).toMatch(/^For 5,000 databases of 20 MB, 5% awake, you need 7 nodes/)
  expect(text.endsWith('\n\ndatabase:\n  max_databases: 5600')).toBe(true)
  const overfull = { ...PLAN, per_node: { ...PLAN.per_node, disk: { used: 2, total: 1 } } }
  expect(describeCapacity({ ...RESULT, plan: overfull })).toContain('you need larger nodes')
})

test('a plan for one node does not speak of its loss', () => {
  expect(describeCapacity({ ...RESULT, plan: PLAN })).toContain('after the loss of one')
  expect(describeCapacity({ ...RESULT, plan: { ...PLAN, nodes: 1 } })).not.toContain('loss')
})

test('shares and sizes have units', () => {
  expect(['5%', '0.5%', '100%', '0%'].map(percentOption)).toEqual([0.05, 0.005, 1, 0])
  expect(['20MB', '1.5 GiB', '500kb', '0B'].map(sizeOption(2 ** 40))).toEqual([20e6, 1.5 * 2 ** 30, 5e5, 0])
})

test.each([
  ['--databases 0', /'0' is invalid.*from 1 to/],
  ['--databases 5 --awake 5', /'5' is invalid.*such as 5%/],
  ['--databases 5 --awake 101%', /'101%' is invalid/],
  ['--databases 5 --size 20', /'20' is invalid.*with a unit/],
  ['--databases 5 --size 2TB', /'2TB' is invalid.*below 1.1 TB/],
  ['--awake 0%', /--awake needs --databases/],
  ['--size 20MB', /--size needs --databases/],
])('%s is refused', async (args, message) => {
  const program = new Command().exitOverride().configureOutput({ writeErr: () => undefined })
  addCapacityCommand(program, { directory, clustersFolder: directory })
  await expect(program.parseAsync(['capacity', ...args.split(' ')], { from: 'user' })).rejects.toThrow(message)
})
