import { existsSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { eventually, type TestCluster } from '@dbcluster/testkit'

/** Files of exports and imports that nodes have on their disks. */
export const transferFiles = ({ nodes }: TestCluster): readonly string[] =>
  nodes.flatMap(({ dataDir }) =>
    ['transfers', 'seeds'].flatMap((name) => {
      const folder = join(dataDir, name)
      return existsSync(folder)
        ? readdirSync(folder, { recursive: true }).map((path) => join(folder, String(path)))
        : []
    }),
  )

/** Resolves when no node has any. */
export const nothingLeft = (cluster: TestCluster): Promise<unknown> =>
  eventually('nothing of a transfer is left', () => {
    const left = transferFiles(cluster)
    if (left.length > 0) throw new Error(left.join(', '))
    return true
  })
