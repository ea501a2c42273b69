import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { loadNodeConfig } from '@dbcluster/config'
import type { Logger } from '@dbcluster/protocol'
import { expect, test } from '@jest/globals'
import { announceStart, type StartedNode } from '../src/announce-start.js'

test.each([
  [1, 3, /needs 2 more nodes.*database.replication_factor=1/],
  [2, 3, /needs 1 more node"/],
  [3, 3, undefined],
  [1, 1, undefined],
])('a node of %d, with %d replicas for each database, says what it lacks: %s', async (nodes, replicas, lack) => {
  const directory = mkdtempSync(join(tmpdir(), 'dbcluster-announce-'))
  try {
    const { config } = loadNodeConfig({ sets: [`database.replication_factor=${replicas}`], directory })
    const lines: string[] = []
    const note = (...line: readonly unknown[]): void => void lines.push(JSON.stringify(line))
    const logger: Logger = { error: note, warn: note, info: note, debug: note, child: () => logger }
    const coordinator = {
      admitted: true,
      roster: { members: Array(nodes).fill({}) },
    } as unknown as StartedNode['coordinator']
    const network = { peerId: 'p', multiaddrs: () => ['/ip4/127.0.0.1/tcp/4001/p2p/p'] }
    await announceStart(config, { coordinator, network, httpUrl: undefined, logger })
    expect(lines.slice(1)).toEqual(lack === undefined ? [] : [expect.stringMatching(lack)])
  } finally {
    rmSync(directory, { recursive: true })
  }
})
