import { readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { eventually, type TestCluster, type TestNode } from '@dbcluster/testkit'
import { beforeAll, describe, expect, test } from '@jest/globals'
import { hibernate } from '../support/asleep.js'
import { runCommand } from '../support/command.js'
import { documentedCommands } from '../support/documented-commands.js'
import { killAll, nodeAt } from '../support/placement.js'
import { deleteAll, makeRowsSoon, rowsAt, writeSoon } from '../support/rows.js'

const AWAKE = ['users', 'orders'] as const
const ASLEEP = 'archive'

/** Destroys the second and the third of three nodes, and replaces them. */
export const describeLostMajority = (of: () => TestCluster): void =>
  describe('a lost majority', () => {
    let cluster: TestCluster
    beforeAll(() => {
      cluster = of()
      return deleteAll(cluster)
    })

    /** Another machine with the keys of the network and the same ports: all else of its disk is gone. */
    const replaceMachine = async (node: TestNode): Promise<void> => {
      for (const entry of readdirSync(node.dataDir).filter((name) => name !== 'keys'))
        rmSync(join(node.dataDir, entry), { recursive: true })
      rmSync(join(node.dataDir, 'keys', 'identity.key'))
      await node.start()
    }

    test('two of three machines are destroyed, and by the commands of docs/troubleshooting.md everything is replicated again', async () => {
      const survivor = nodeAt(cluster, 0)
      const lost = [nodeAt(cluster, 1), nodeAt(cluster, 2)]
      for (const name of [...AWAKE, ASLEEP]) await makeRowsSoon(cluster, name, [1, 2])
      await hibernate(cluster, 0, ASLEEP)
      await Promise.all(lost.map(killAll))

      const run = async (command: readonly string[]): Promise<string> => {
        const answers = command.includes('recover') ? ['--yes'] : []
        const { code, stdout, stderr } = await runCommand({ directory: cluster.directory }, [...command, ...answers])
        expect([command, code, stderr]).toEqual([command, 0, ''])
        return stdout
      }
      const places = { '/var/lib/dbcluster': survivor.dataDir }
      const [network = [], databases = [], list = [], ...others] = documentedCommands(
        'troubleshooting.md',
        'Two of three machines are gone',
        places,
      )
      expect(others).toEqual([])
      // Until the node has noticed that the others are gone, it refuses.
      expect(await eventually('the network is recovered', () => run(network))).toContain('goes on from this node')
      const recovered = await run(databases)
      for (const name of [...AWAKE, ASLEEP]) expect(recovered).toContain(`${cluster.app}_${name}: recovered`)
      for (const name of [...AWAKE, ASLEEP]) {
        await writeSoon(cluster, 0, name, 3)
        expect(await rowsAt(cluster, 0, name)).toEqual([1, 2, 3])
      }

      await Promise.all(lost.map(replaceMachine))
      await eventually('no database lacks a replica', async () => !(await run(list)).includes(cluster.app), {
        limitMs: 120_000,
      })
      const { nodes } = await cluster.ask(0, { op: 'networkStatus' })
      expect(nodes.map(({ health }) => health)).toEqual(['healthy', 'healthy', 'healthy'])
      await makeRowsSoon(cluster, 'made-afterwards', [1])
      for (const name of [...AWAKE, ASLEEP]) expect(await rowsAt(cluster, 0, name)).toEqual([1, 2, 3])
    })
  })
