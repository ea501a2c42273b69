import { once } from 'node:events'
import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { type ConnectionOptions, connect } from 'node:tls'
import { isDbClusterError } from '@dbcluster/protocol'
import { raftTls } from '../client/raft-tls.js'
import { raftPortOf } from '../elections/raft-port.js'
import { ENTRIES_OF_TERM_0, RAFT } from '../internals/raft-wire.js'
import { snapshotIndexOnDisk, votersOnDisk } from '../internals/voters-on-disk.js'
import { basicAuthorization } from '../security/replica-credential.js'
import type { Check } from './check.js'
import type { Lab } from './lab.js'
import { expectValue, type LabReplica } from './lab-replica.js'

/* Checks of how rqlited forms a cluster, changes it, and reports on it. */

export const status: Check = {
  name: 'status',
  assumes: 'its status names the leader, the voters and the positions in the log',
  protectsData: true,
  async run(lab) {
    const one = await lab.founder()
    const before = await one.client.status()
    await one.write(2)
    const view = await one.client.status()
    const { id, address } = one.peer
    expectValue('its own id', view.raftId, id)
    expectValue('the leader', [view.isLeader, view.leaderId], [true, id])
    expectValue('the voters', view.voters, [{ id, address, voter: true }])
    expectValue('a term above 0, also of the last entry', view.term > 0 && view.lastLogTerm === view.term, true)
    for (const field of ['lastLogIndex', 'commitIndex', 'appliedIndex', 'fsmIndex'] as const)
      expectValue(`${field} after one more write`, view[field], before.lastLogIndex + 1)
    const response = await get(lab, one, '/status')
    return /"suffrage":\s*"voter"/.test(await response.text()) ? 'it writes `voter` in lower case' : undefined
  },
}

export const creation: Check = {
  name: 'creation',
  assumes: 'three replicas form a cluster, and a follower refuses a write',
  protectsData: true,
  async run(lab) {
    const one = await lab.founder()
    const all = [one, await joined(lab, one), await joined(lab, one)]
    await one.write(2)
    for (const replica of all) {
      await lab.until('each replica has the write', async () => (await replica.column('SELECT id FROM t')).length === 2)
      expectValue('the number of voters', (await replica.client.status()).voters.length, 3)
    }
    const deletes = all.map(({ client }) => client.execute([{ sql: 'DELETE FROM t' }]).then(() => 'applied', codeOf))
    expectValue('a write to each replica', (await Promise.all(deletes)).sort(), ['NOT_LEADER', 'NOT_LEADER', 'applied'])
    return undefined
  },
}

export const changedVoters: Check = {
  name: 'changed-voters',
  assumes: 'a change of voters gets into a snapshot, also without a write',
  protectsData: true,
  async run(lab) {
    const one = await lab.founder()
    await one.snapshot()
    const two = await joined(lab, one)
    await snapshotVoters(lab, one)
    expectValue('the voters in the snapshot', await votersOnDisk(one.directory), [one.peer, two.peer])
    const before = await snapshotIndexOnDisk(one.directory)
    await snapshotVoters(lab, one)
    const isSkipped = (await snapshotIndexOnDisk(one.directory)) === before
    return isSkipped ? 'it skips a snapshot without new writes, so the node requests a whole one' : undefined
  },
}

export const changedAddresses: Check = {
  name: 'changed-addresses',
  assumes: 'it takes new addresses, and the one voter of a recovery, from its snapshot',
  protectsData: true,
  async run(lab) {
    const one = await lab.founder()
    const both = [one, await joined(lab, one)]
    await one.write(2)
    for (const replica of both) await snapshotVoters(lab, replica)
    await Promise.all(both.map((replica) => replica.crash()))
    for (const replica of both) replica.assignment = await lab.assign(replica.assignment.raftId)
    const voters = both.map(({ peer }) => peer)
    await Promise.all(both.map((replica, rank) => replica.start({ kind: 'restart', voters }, { rank })))
    await one.write(3)
    await Promise.all(both.map((replica) => replica.crash()))
    await one.start({ kind: 'recover' }, { recovery: 1 })
    await one.expectRows('after new addresses and a recovery', [1, 2, 3])
    return undefined
  },
}

export const startFromFile: Check = {
  name: 'start-from-file',
  assumes: 'it starts from a snapshot that the node writes, as for an import or a restore',
  protectsData: true,
  async run(lab) {
    const [source, copy] = [await lab.founder(), await lab.replica()]
    const seed = '5eed'.repeat(8)
    await mkdir(join(copy.dataDir, 'seeds'))
    const backup = await get(lab, source, '/db/backup')
    await writeFile(join(copy.dataDir, 'seeds', `${seed}.sqlite`), Buffer.from(await backup.arrayBuffer()))
    await copy.create(seed)
    await copy.restart()
    await copy.write(2)
    await copy.expectRows('after a start from a file', [1, 2])
    await copy.snapshot()
    await copy.crash()
    await copy.restart()
    await copy.expectRows('after the first snapshot of a database from a file', [1, 2])
    return undefined
  },
}

/** Longer than any check may take: only the node's message can start an election. */
const NEVER_MS = 3_600_000
const PROBE_LIMIT_MS = 2_000

export const election: Check = {
  name: 'election',
  assumes: 'it stands for election and steps down when the node says so',
  protectsData: false,
  async run(lab) {
    const one = await lab.replica({ heartbeatMs: NEVER_MS, electionMs: NEVER_MS })
    await one.start({ kind: 'bootstrap' })
    const [view, port] = [await one.client.status(), raftPortOf(one.spec)]
    const reaches = (what: string, term: number, isLeader: boolean): Promise<void> =>
      lab.until(what, () => one.client.status().then((now) => now.term === term && now.isLeader === isLeader))
    expectValue('its heartbeat timeout', view.heartbeatMs, NEVER_MS)
    await lab.until('it answers a probe', async () => (await port.probe(view, PROBE_LIMIT_MS)) === 'sound')
    await port.stepDown(view.term + 1)
    await reaches('it steps down', view.term + 1, false)
    await port.stand(view.term + 2)
    await reaches('it is elected again', view.term + 3, true)
    return undefined
  },
}

export const clientCertificates: Check = {
  name: 'client-certificates',
  assumes: 'its Raft port refuses a client without a certificate',
  protectsData: false,
  async run(lab) {
    const { spec } = await lab.founder()
    const { cert, key, ...trust } = raftTls(spec) ?? {}
    const to = { ...trust, host: spec.raftHost, port: spec.raftPort }
    expectValue('a replica gets an answer', await isAnswered({ ...to, cert, key }, lab.signal), true)
    if (!(await isAnswered(to, lab.signal))) return undefined
    return {
      warning: 'its Raft port accepts clients without a certificate, so only the other nodes may reach the Raft ports',
    }
  },
}

const joined = async (lab: Lab, member: LabReplica): Promise<LabReplica> => {
  const replica = await lab.replica()
  await replica.start({ kind: 'join', addresses: [member.peer.address] })
  return replica
}

/** Raft takes a snapshot only after an entry has followed the change of voters. A read through the log is one. */
const snapshotVoters = (lab: Lab, replica: LabReplica): Promise<void> =>
  lab.until('it takes a snapshot', async () => {
    await replica.client.readThroughRaft()
    await replica.client.ready()
    return replica.snapshot()
  })

const codeOf = (error: unknown): string => (isDbClusterError(error) ? error.code : String(error))

/** Whether a Raft port answers the request for its term, which changes nothing. @throws Error when it neither answers nor closes */
const isAnswered = async (options: ConnectionOptions, signal: AbortSignal): Promise<boolean> => {
  const socket = connect(options)
  socket.write(Buffer.concat([RAFT, ENTRIES_OF_TERM_0]))
  try {
    return await Promise.race([
      once(socket, 'data', { signal }).then(() => true),
      once(socket, 'close').then(() => false),
    ])
  } catch {
    signal.throwIfAborted()
    return false
  } finally {
    socket.destroy()
  }
}

/** Requests what the node's client never needs. */
const get = (lab: Lab, { spec }: LabReplica, path: string): Promise<Response> => {
  const authorization = basicAuthorization(lab.security.credentials(spec.clusterId)[0])
  return fetch(`http://127.0.0.1:${spec.httpPort}${path}`, { headers: { authorization }, signal: lab.signal })
}
