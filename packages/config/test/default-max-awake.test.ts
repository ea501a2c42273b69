import { expect, test } from '@jest/globals'
import { defaultMaxAwake } from '../src/default-max-awake.js'
import type { NodeFile } from '../src/schema/node-schema.js'

test.each([
  ['processors', { processors: 1 }, 256],
  ['half of the ports', {}, 499],
  ['memory', { gibibytes: 2 }, 64],
  ['running replicas, without pauses', { quiet: false }, 128],
  ['running replicas, with a range that was made for them', { ports: 128 }, 128],
])('the default of max_awake is limited by %s', (_limit, given, expected) => {
  const { processors, gibibytes, ports, quiet } = { processors: 2, gibibytes: 24, ports: 999, quiet: true, ...given }
  const http = { port_range_http_start: 1, port_range_http_end: 999 }
  const file = { database: { ...http, port_range_raft_start: 1, port_range_raft_end: ports }, rqlite: { quiet } }
  expect(defaultMaxAwake(file as NodeFile, { processors, memoryBytes: gibibytes * 1024 ** 3 })).toBe(expected)
})
