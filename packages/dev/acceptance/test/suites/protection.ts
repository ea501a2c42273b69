import { readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { eventually, type TestCluster, type TestNode } from '@dbcluster/testkit'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { deleteAll } from '../support/rows.js'
import { replicasOf, statusWith } from '../support/rqlite-view.js'
import { describeBroughtOver } from './brought-over.js'
import { describeKeyRotation } from './key-rotation.js'

/** Credentials and keys of three nodes. Afterwards, the cluster has another network key. */
export const describeProtection = (of: () => TestCluster): void =>
  describe('the protection of replicas', () => {
    let cluster: TestCluster
    beforeAll(() => {
      cluster = of()
      return deleteAll(cluster)
    })

    /** On a busy machine a creation may need a second attempt. */
    const opened = (database: string): Promise<unknown> =>
      eventually(`${database} is there`, () => cluster.ask(0, { op: 'open', database }, { timeoutMs: 30_000 }))

    const clusterKeyFile = (node: TestNode): string => join(node.dataDir, 'keys', 'cluster.key')

    describe('the processes of a database', () => {
      afterAll(() => deleteAll(cluster))

      test('take the credential of their own database and of no other', async () => {
        for (const database of ['guarded', 'neighbour']) await opened(database)
        const [own] = replicasOf(cluster, 'guarded')
        const [other] = replicasOf(cluster, 'neighbour')
        if (own === undefined) throw new Error('no replica runs')
        expect([await statusWith(own, own.headers), await statusWith(own, other?.headers)]).toEqual([200, 401])
      })

      test('are told no secret in arguments or environment, and keep theirs in files of their owner', () => {
        const replicas = replicasOf(cluster, 'guarded')
        expect(replicas).toHaveLength(3)
        for (const { pid, node, headers } of replicas) {
          const key = readFileSync(clusterKeyFile(cluster.nodes[node] as TestNode), 'utf8').trim()
          const [, password = ''] = Buffer.from(headers.authorization?.slice(6) ?? '', 'base64')
            .toString()
            .split(':')
          expect(password).toHaveLength(43)
          for (const file of ['cmdline', 'environ']) {
            const text = readFileSync(`/proc/${pid}/${file}`, 'latin1')
            expect([text.includes(key), text.includes(password)]).toEqual([false, false])
          }
          const directory = join(cluster.nodes[node]?.dataDir ?? '', 'demo_guarded')
          const modes = ['security', 'security/auth.json', 'security/node.key'].map(
            (name) => statSync(join(directory, name)).mode & 0o777,
          )
          expect(modes).toEqual([0o700, 0o600, 0o600])
        }
      })
    })

    describeBroughtOver(() => cluster)
    // Last: what the cluster is asked with has the old network key.
    describeKeyRotation(() => cluster)
  })
