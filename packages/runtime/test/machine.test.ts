import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { afterAll, describe, expect, test } from '@jest/globals'
import { listeningPorts, measureMachine, measureProcessTree } from '../src/index.js'

const { skip } = test
const onLinux = process.platform === 'linux' ? test : skip
const directory = mkdtempSync(join(tmpdir(), 'dbcluster-machine-'))
afterAll(() => rmSync(directory, { recursive: true }))

const LINUX = {
  'proc/sys/kernel/random/boot_id': 'boot\n',
  'proc/meminfo': 'MemTotal:  8000 kB\nMemFree: 10 kB\nMemAvailable:  6000 kB\n',
  'proc/self/status': 'Cpus_allowed_list:\t0-2,5-63\n',
  'sys/devices/system/cpu/online': '0-5\n',
}

const machineWith = (files: Readonly<Record<string, string>>) => {
  const root = mkdtempSync(join(directory, 'root-'))
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true })
    writeFileSync(join(root, path), text)
  }
  return measureMachine(directory, root)
}

describe('a machine', () => {
  test('without limits has all its memory, and the processors that the process may use', async () => {
    const { memory, processor, disk } = await machineWith({
      ...LINUX,
      'proc/self/cgroup': '4:memory:/\n1:cpu,cpuacct:/\n',
      'sys/fs/cgroup/memory/memory.limit_in_bytes': '9223372036854771712\n',
      'sys/fs/cgroup/cpu/cpu.cfs_quota_us': '-1\n',
      'sys/fs/cgroup/cpu/cpu.cfs_period_us': '100000\n',
    })
    expect(memory).toEqual({ pool: 'boot', totalBytes: 8_192_000, freeBytes: 6_144_000 })
    expect(processor.cores).toBe(4)
    expect(disk.totalBytes).toBeGreaterThan(disk.freeBytes)
  })

  test('has the lowest limit of its cgroup and the ancestors; cached files are free', async () => {
    const { memory, processor } = await machineWith({
      ...LINUX,
      'proc/self/cgroup': '0::/slice/unit\n',
      'sys/fs/cgroup/slice/memory.max': '1000000\n',
      'sys/fs/cgroup/slice/memory.stat': 'anon 300000\nfile 700000\n',
      'sys/fs/cgroup/slice/cpu.max': 'max 100000\n',
      'sys/fs/cgroup/slice/unit/memory.max': '2000000\n',
      'sys/fs/cgroup/slice/unit/cpu.max': '150000 100000\n',
    })
    expect(memory).toEqual({ pool: expect.stringMatching(/^boot\/\d+$/), totalBytes: 1_000_000, freeBytes: 700_000 })
    expect(processor.cores).toBe(1.5)
  })

  test('in a container with cgroups of version 1 has the limits at the root of the mount', async () => {
    const { memory, processor } = await machineWith({
      ...LINUX,
      'proc/self/cgroup': '4:memory:/docker/1\n1:cpu,cpuacct:/docker/1\n0::/\n',
      'sys/fs/cgroup/memory/memory.limit_in_bytes': '500000\n',
      'sys/fs/cgroup/memory/memory.stat': 'rss 1\ntotal_rss 100000\n',
      'sys/fs/cgroup/cpu/cpu.cfs_quota_us': '50000\n',
      'sys/fs/cgroup/cpu/cpu.cfs_period_us': '100000\n',
    })
    expect([memory.totalBytes, memory.freeBytes, processor.cores]).toEqual([500_000, 400_000, 0.5])
  })

  test('without /proc does not know its free memory', async () => {
    const { memory, processor } = await machineWith({})
    expect(memory.freeBytes).toBeNull()
    expect(processor.cores).toBeGreaterThan(0)
  })
})

onLinux('a process tree has the descendants with their own memory and time, and no others', async () => {
  const program = `const kept = Buffer.alloc(1e8, 1); while (process.cpuUsage().user < 1e5);
    console.log(process.pid); process.stdin.on('end', () => kept.length).resume()`
  const shell = spawn('sh', ['-c', '"$0" -e "$1"; true', process.execPath, program])
  try {
    const pid = Number(String(await once(shell.stdout, 'data')))
    const tree = await measureProcessTree([shell.pid ?? 0])
    expect(new Set(tree.map((one) => one.pid))).toEqual(new Set([shell.pid, pid]))
    const child = tree.find((one) => one.pid === pid)
    expect(child?.memoryBytes).toBeGreaterThan(1e8)
    expect(child?.memoryBytes).toBeLessThan(1.3e8)
    expect(child?.processorMs).toBeGreaterThanOrEqual(80)
  } finally {
    shell.stdin.end()
    await once(shell, 'close')
  }
})

onLinux('a listener takes its port on its own address only', async () => {
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  const takenOn = await listeningPorts().finally(() => server.close())
  expect(['127.0.0.1', 'localhost', '127.9.9.9'].map((host) => takenOn(host).includes(port))).toEqual([
    true,
    true,
    false,
  ])
})
