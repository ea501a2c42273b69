import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { expect, test } from '@jest/globals'
import { defaultMaxAwake, threadsMax } from '../src/default-max-awake.js'
import type { NodeFile } from '../src/schema/node-schema.js'

test.each([
  ['processors', { processors: 1 }, 256],
  ['half of the ports', {}, 499],
  ['memory', { gibibytes: 2 }, 64],
  ['the threads that a container may have', { threads: 2_048 }, 112],
  ['running replicas, without pauses', { quiet: false }, 128],
  ['running replicas, with a range that was made for them', { ports: 128 }, 128],
])('the default of max_awake is limited by %s', (_limit, given, expected) => {
  const { processors, gibibytes, ports, quiet, threads } = {
    threads: 65_536,
    processors: 2,
    gibibytes: 24,
    ports: 999,
    quiet: true,
    ...given,
  }
  const http = { port_range_http_start: 1, port_range_http_end: 999 }
  const file = { database: { ...http, port_range_raft_start: 1, port_range_raft_end: ports }, rqlite: { quiet } }
  expect(defaultMaxAwake(file as NodeFile, { processors, threads, memoryBytes: gibibytes * 1024 ** 3 })).toBe(expected)
})

test.each<[string, Record<string, string>, number]>([
  ['0::/', { '': '2048' }, 2_048],
  ['0::/a/b', { a: '500', 'a/b': 'max' }, 500],
  ['8:pids:/docker/id\n0::/', { pids: '300' }, 300],
  ['0::/', { '': 'max' }, Number.POSITIVE_INFINITY],
])('the cgroup %j with the limits %j allows %d threads', (own, limits, expected) => {
  const root = mkdtempSync(join(tmpdir(), 'dbcluster-threads-'))
  const files = Object.entries(limits).map(([group, limit]) => [`sys/fs/cgroup/${group}/pids.max`, limit] as const)
  for (const [path, text] of [...files, ['proc/self/cgroup', own] as const]) {
    mkdirSync(dirname(join(root, path)), { recursive: true })
    writeFileSync(join(root, path), `${text}\n`)
  }
  const found = threadsMax(root)
  rmSync(root, { recursive: true })
  expect(found).toBe(expected)
})
