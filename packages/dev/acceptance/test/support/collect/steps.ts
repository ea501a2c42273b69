import { eventually } from '@dbcluster/testkit'
import { pick } from '../chance.js'
import { copyDisk, startFromCopies } from '../disk-copies.js'
import { failure } from '../errors.js'
import { killAll } from '../placement.js'
import { hasBytes } from './collected.js'
import type { CollectModel } from './model.js'

type Step = (model: CollectModel, name: string) => Promise<unknown>

/** Repeats a call until it succeeds. After a fault, the nodes may refuse it for a while. */
const soon = (what: string, call: () => Promise<unknown>): Promise<unknown> =>
  eventually(what, () => call().then(() => true), { everyMs: 500 })

const remove = ({ client }: CollectModel, name: string, how: 'delete' | 'erase'): Promise<unknown> =>
  eventually(`${name} is gone`, async () =>
    ['none', 'DATABASE_NOT_FOUND'].includes(await failure(client.databases[how](name))),
  )

/** One run of a database. Each has one write of one size, so the Raft index and the file's size can repeat too. */
const run = async (model: CollectModel, name: string): Promise<void> => {
  await model.write(name, 5)
  await model.sleep(name)
}

/** What happens to the databases and the consumers. Each step gets a name, whose database may be missing. */
export const STEPS: Readonly<Record<string, Step>> = {
  write: (model, name) => model.write(name),

  sleep: async (model, name) => {
    await model.write(name)
    // The consumers have read the run before its last write.
    if (model.chance.happens(0.5)) await model.rest().then(() => model.write(name))
    await model.sleep(name)
  },

  'wake without a write': async (model, name) => {
    await run(model, name)
    await soon(`${name} wakes`, () => model.cluster.ask(0, { op: 'wake', database: name }))
    await model.sleep(name)
  },

  'drop the table': (model, name) => model.execute(name, ['DROP TABLE IF EXISTS items']),

  restore: async (model, name) => {
    const { backups } = model.client
    await model.write(name)
    let at = new Date()
    await soon(`${name} has a backup`, async () => {
      at = new Date(String((await backups.create(name)).backup?.takenAt))
    })
    await run(model, name)
    await model.rest()
    const wake = model.chance.happens(0.3)
    await soon(`${name} is restored`, () => backups.restore(name, { at, replace: true, wake }))
  },

  promote: async (model, name) => {
    const source = model.anyName(name)
    await Promise.all([model.write(source), run(model, name)])
    await model.rest()
    await soon(`${source} replaces ${name}`, async () =>
      (await model.client.database(source)).promote(name, { force: true }),
    )
  },

  delete: (model, name) => remove(model, name, 'delete'),

  'use a name again': async (model, name) => {
    // Both lives have one run.
    await remove(model, name, 'delete')
    await run(model, name)
    await model.rest()
    await remove(model, name, 'delete')
    await run(model, name)
  },

  erase: async (model, name) => {
    const stamp = await model.write(name, 30)
    await model.rest()
    await remove(model, name, 'erase')
    await model.rest()
    for (const { path } of [model.single, model.follower])
      await eventually(`${path} has no byte of ${name}`, () => !hasBytes(path, stamp), { limitMs: 20_000 })
    // The writes of later steps cannot create an erased database.
    await soon(`${name} is signed up`, () => model.client.databases.create(name, { owner: 'model' }))
    await remove(model, name, 'delete')
  },

  'kill a single run': async (model, name) => {
    await model.write(name, 40)
    await model.single.killAtWrite(model.chance.integer(1, 4), () => void model.single.start())
    model.single.expectWhole()
  },

  'kill the follower': async (model, name) => {
    await model.follower.killAtWrite(model.chance.integer(1, 4), () => model.write(name, 40))
    model.follower.expectWhole()
    await model.write(model.anyName())
    model.follow()
  },

  'kill a node': async (model, name) => {
    const node = pick(model.chance, model.cluster.nodes)
    await model.write(name)
    const running = model.single.start()
    await killAll(node)
    await run(model, name)
    await running
    model.single.expectWhole()
    if (model.chance.happens(0.5)) await model.rest()
    // The node returns with an old record and an old file.
    await node.start()
    await model.cluster.settled()
  },

  'set one disk back': async (model, name) => {
    const node = pick(model.chance, model.cluster.nodes)
    await run(model, name)
    copyDisk(node)
    await run(model, name)
    await model.rest()
    await startFromCopies([node])
    await model.cluster.settled()
    if (model.chance.happens(0.5)) await run(model, name)
  },

  'set all disks back': async (model, name) => {
    const { cluster, chance } = model
    const other = model.anyName(name)
    const runs = chance.integer(1, 2)
    await Promise.all([run(model, name), run(model, other)])
    await Promise.all(cluster.nodes.map((node) => node.kill('SIGTERM')))
    for (const node of cluster.nodes) copyDisk(node)
    await Promise.all(cluster.nodes.map((node) => node.start()))
    await cluster.settled()
    for (let count = 0; count < runs; count++) await run(model, name)
    await run(model, other)
    await model.rest()
    // The single runs see nothing until the run numbers have repeated. `other` only goes back.
    await startFromCopies(cluster.nodes)
    await cluster.settled()
    for (let count = 0; count < runs; count++) await run(model, name)
    await model.rest()
  },
}
