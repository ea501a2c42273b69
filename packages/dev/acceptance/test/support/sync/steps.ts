import { setTimeout as pause } from 'node:timers/promises'
import { createClient, prepareMigrations } from '@dbcluster/client'
import { eventually } from '@dbcluster/testkit'
import { hibernate } from '../asleep.js'
import { pick } from '../chance.js'
import { heal } from '../features/faults.js'
import { operatorToken } from '../operator.js'
import { killAll, leaderOf, nodeAt, placedOn } from '../placement.js'
import { type Device, DATABASE as database, PASSING_OR_CUT, type Scene } from './scene.js'
import { sourceOf } from './source.js'

type Step = (scene: Scene, device: Device) => Promise<unknown>

const anyShare = ({ chance }: Scene): number => chance.integer(1, 99) / 100

const MIGRATION = '-- migration\n'

const migrate: Step = async (scene) => {
  const { judge, chance, cluster } = scene
  const stamp = scene.stamp()
  const change = pick(chance, [
    `ALTER TABLE ids ADD COLUMN c${stamp} DEFAULT ${stamp}`,
    `CREATE INDEX i${stamp} ON notes (stamp, id)`,
    `DROP TABLE IF EXISTS copy; CREATE TABLE copy AS SELECT body AS c${stamp} FROM notes WHERE id < 20`,
  ])
  const next = `${MIGRATION}${change}; ${scene.nextWrite()}`
  const all = [...judge.script, next].filter((sql) => sql.startsWith(MIGRATION))
  const migrations = await prepareMigrations(all.map((sql, at) => ({ name: `${at + 1}_step`, sql })))
  const db = await cluster.httpClient().database(database)
  await scene.whileSyncing(() => judge.change([next], () => migrations.apply(db)))
}

const moveSource: Step = async (scene) => {
  const { cluster } = scene
  const from = await sourceOf(cluster, database)
  const placed = await placedOn(cluster, from.index, database)
  const to = nodeAt(
    cluster,
    cluster.nodes.findIndex(({ index }) => !placed.includes(index)),
  )
  await using operator = createClient({ url: from.url, apiKey: operatorToken(cluster) })
  const db = await operator.database(database, { open: false })
  await eventually('the move begins', () => db.move({ from: from.peerId, to: to.peerId }), { limitMs: 30_000 })
  await scene.whileSyncing(() => scene.write())
  await eventually('the move has ended', async () => {
    const { moving, replicas } = await cluster.ask(to.index, { op: 'status', database })
    return moving === undefined && replicas.every(({ peer_id }) => peer_id !== from.peerId)
  })
}

const restore: Step = async (scene, device) => {
  const [{ backups }, { script }] = [scene.cluster.httpClient(), scene.judge]
  await backups.create(database)
  const at = new Date()
  await scene.execute('CREATE TABLE IF NOT EXISTS undone (a)')
  await scene.sync(device)
  await scene.write()
  const meanwhile = () => scene.judge.restore(script, () => backups.restore(database, { replace: true, at }))
  await scene.interrupt(device, { share: anyShare(scene), losesRest: false, meanwhile })
}

/** Steps that take seconds. */
export const COSTLY_STEPS: Readonly<Record<string, Step>> = {
  'the source is moved': moveSource,
  'a restore during a sync': restore,
  'the source is killed during a sync': async (scene, device) => {
    const source = await sourceOf(scene.cluster, database)
    await scene.write('large')
    await scene.interrupt(device, { share: anyShare(scene) / 10, losesRest: false, meanwhile: () => killAll(source) })
    await scene.writeAt(device)
    await heal(scene.cluster)
  },
  sleep: async (scene) => {
    await scene.write()
    await hibernate(scene.cluster, scene.anyNode(), database)
  },
  'a new client, whose first download is cut': async (scene) => {
    await scene.removeOldestDevice()
    await scene.interrupt(await scene.addDevice(), { share: anyShare(scene), losesRest: true })
  },
}

/** Steps that only the further rounds can afford. */
export const RARE_STEPS: Readonly<Record<string, Step>> = {
  "the leader's node is killed": async (scene, device) => {
    await scene.write()
    await killAll(nodeAt(scene.cluster, await leaderOf(scene.cluster, 0, database)))
    await scene.sync(device)
    await scene.write()
    await heal(scene.cluster)
  },
  'a client stays away until the log is trimmed': async (scene, device) => {
    for (let count = 0; count < 40; count += 1) {
      await scene.write('large')
      await scene.sync(device)
    }
  },
}

/** Steps that take a moment. */
export const CHEAP_STEPS: Readonly<Record<string, Step>> = {
  'a migration during syncs': migrate,
  'VACUUM during syncs': (scene) => scene.whileSyncing(() => scene.execute('VACUUM'), PASSING_OR_CUT),
  'writes during syncs': (scene) =>
    scene.whileSyncing(async () => {
      for (let count = 0; count < 4; count += 1) await scene.write()
    }),
  'each client writes': async (scene) => {
    for (const device of scene.devices) await scene.writeAt(device)
  },
  'a write during a download': async (scene, device) => {
    await scene.write('large')
    await scene.interrupt(device, { share: anyShare(scene), losesRest: false, meanwhile: () => scene.write() })
  },
  'a response is lost': async (scene, device) => {
    await scene.write()
    await scene.interrupt(device, { share: 0, losesRest: true })
  },
  'a response is cut': async (scene, device) => {
    await scene.write()
    await scene.interrupt(device, { share: anyShare(scene), losesRest: true })
  },
  'a client is killed during a download': async (scene, device) => {
    await scene.write()
    await scene.interrupt(device, { share: anyShare(scene), losesRest: true, meanwhile: () => device.client.kill() })
  },
  'a client is killed while it stores pages': async (scene, device) => {
    await scene.write('large')
    const delayMs = scene.chance.integer(0, 40)
    await scene.interrupt(device, {
      share: 0.99,
      losesRest: false,
      afterwards: () => pause(delayMs).then(() => device.client.kill()),
    })
  },
}
