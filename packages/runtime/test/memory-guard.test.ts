import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import type { Logger } from '@dbcluster/protocol'
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals'
import { guardMemory } from '../src/machine/memory-guard.js'

const MIB = 1024 * 1024

let root: string
const children: ChildProcess[] = []
const put = (path: string, text: string): void => {
  mkdirSync(dirname(join(root, path)), { recursive: true })
  writeFileSync(join(root, path), text)
}

/** A container with 1,000 MiB, of which 50 are free. */
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'dbcluster-guard-'))
  put('proc/self/cgroup', '0::/\n')
  put('proc/meminfo', 'MemTotal: 16000000 kB\nMemAvailable: 8000000 kB\n')
  put('sys/fs/cgroup/memory.max', `${1_000 * MIB}\n`)
  put('sys/fs/cgroup/memory.stat', `anon ${950 * MIB}\n`)
})
afterEach(() => {
  for (const child of children.splice(0)) child.kill('SIGKILL')
  rmSync(root, { recursive: true })
})

const startWith = async (bytes: number): Promise<ChildProcess> => {
  const code = `globalThis.kept = Buffer.alloc(${bytes}, 1); console.log('full'); process.stdin.resume()`
  const child = spawn(process.execPath, ['-e', code])
  children.push(child)
  await once(child.stdout, 'data')
  return child
}

test('where the kernel would kill the whole container, only its largest process ends', async () => {
  put('sys/fs/cgroup/memory.oom.group', '1\n')
  const [large] = await Promise.all([startWith(120 * MIB), startWith(MIB)])
  const [warn, ending] = [jest.fn(), new AbortController()]
  const guarding = guardMemory({ warn } as unknown as Logger, ending.signal, root)
  expect(await once(large, 'exit').finally(() => ending.abort())).toEqual([null, 'SIGKILL'])
  await guarding
  expect(warn.mock.calls).toEqual([[expect.any(String), expect.objectContaining({ pid: large.pid })]])
})

test('elsewhere the kernel chooses the process', async () => {
  put('sys/fs/cgroup/memory.oom.group', '0\n')
  await expect(guardMemory({} as Logger, undefined, root)).resolves.toBeUndefined()
})
