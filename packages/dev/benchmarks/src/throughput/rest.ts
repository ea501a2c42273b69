import { setTimeout as pause } from 'node:timers/promises'
import { type BareCluster, eventually, type TestCluster } from '@dbcluster/testkit'
import { leadingNode } from '../leading-node.js'

/** Members that continue after a stop have missed their heartbeats. With the timing `lan`, any election begins within this time. */
const ELECTIONS_MS = 2_500

/**
 * Takes the replicas of one kind off the processors while another kind is measured. Twenty idle clusters use about a third
 * of a core, which would count against the other kinds.
 */
export interface Rest {
  begin(): Promise<void>
  /** Resolves when each database has a leader again. */
  end(): Promise<void>
}

/** Our databases sleep. */
export const restOfOurs = (ours: TestCluster, databases: readonly string[]): Rest => {
  const askAll = (op: 'hibernate' | 'wake') =>
    Promise.all(databases.map((database) => eventually(`${op} ${database}`, () => ours.ask(0, { op, database }))))
  return {
    begin: async () => void (await askAll('hibernate')),
    end: async () => {
      await askAll('wake')
      for (const database of databases) await leadingNode(ours, database)
    },
  }
}

/** Hand-started processes are stopped with SIGSTOP. */
export const restOfBare = (clusters: readonly BareCluster[]): Rest => {
  const signalAll = (signal: NodeJS.Signals): void => {
    for (const { members } of clusters) for (const { pid } of members) process.kill(pid, signal)
  }
  return {
    begin: async () => signalAll('SIGSTOP'),
    end: async () => {
      signalAll('SIGCONT')
      await pause(ELECTIONS_MS)
      for (const cluster of clusters) {
        const read = async () => (await cluster.leader()).client.query([{ sql: 'SELECT 1' }], { level: 'strong' })
        await eventually('a hand-started cluster has a leader again', read)
      }
    },
  }
}
