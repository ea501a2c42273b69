import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { freePorts } from '@dbcluster/ports/free-ports'
import type { HostedReplica, RqliteClient } from '@dbcluster/rqlite'
import { createReplicaProcess, describeRqlited, findRqlited, ReplicaProof } from '@dbcluster/rqlite'
import { silentLogger } from './logger.js'

/** A real rqlited of one member, and the way to end it. */
export interface TestReplica {
  readonly replica: HostedReplica
  /** Ends its process as a planned stop does; its files stay until `stop`. */
  sleep(): Promise<void>
  stop(): Promise<void>
}

/** Once for all replicas: it reads the whole file. */
const binary = await describeRqlited(await findRqlited({ configuredPath: process.env.DBCLUSTER_RQLITED }))

/** Starts one, ready to serve. `DBCLUSTER_RQLITED` names another binary than the embedded one. */
export const startReplica = async ({ foreignKeys = true } = {}): Promise<TestReplica> => {
  const directory = await mkdtemp(join(tmpdir(), 'dbcluster-query-'))
  const [httpPort = 0, raftPort = 0] = await freePorts(2)
  const spec = {
    database: 'app_users',
    clusterId: 'c'.repeat(32),
    raftId: 'raft-here',
    directory,
    httpPort,
    raftHost: '127.0.0.1',
    raftPort,
    start: { kind: 'bootstrap' },
    timing: 'local',
    foreignKeys,
  } as const
  const rqlited = createReplicaProcess({ spec, binary })({ logger: silentLogger })
  const sleep = async (): Promise<void> => {
    await rqlited.client.snapshot()
    await rqlited.stop({ graceMs: 10_000 })
  }
  const stop = async (): Promise<void> => {
    await rqlited.stop({ graceMs: 2_000 })
    await rqlited.client.close()
    await rm(directory, { recursive: true, force: true })
  }
  rqlited.start()
  try {
    await rqlited.ready(AbortSignal.timeout(120_000))
  } catch (error) {
    await stop()
    throw error
  }
  const about = { raftId: spec.raftId, clusterId: spec.clusterId, incarnation: '1' }
  return { replica: { ...withProof(directory, rqlited.client), ...about }, sleep, stop }
}

/** Gives writes their proof, as a host does. Nothing rebuilds the replica, so each failure counts as that of all replicas. */
export const withProof = (
  directory: string,
  client: RqliteClient,
): Pick<HostedReplica, 'file' | 'client' | 'proof'> => {
  const proof = new ReplicaProof({
    ...{ client, directory, origin: 1, launch: () => 1, term: () => 0 },
    ...{ mayAccept: async () => true, onUnproved: () => undefined },
  })
  return { file: join(directory, 'rqlite', 'db.sqlite'), client: proof.client, proof }
}
