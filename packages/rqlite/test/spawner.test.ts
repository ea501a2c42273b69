import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { getPriority, tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from '@jest/globals'
import { createNodeProcessHost, createSpawnerHost } from '../src/index.js'
import type { RunningProcess } from '../src/process/process-host.js'
import type { SpawnerHost } from '../src/process/spawner/create-spawner-host.js'
import { eventually } from './support/eventually.js'
import { buildSpawnerProgram } from './support/spawner-program.js'

let directory: string
let program: string
let host: SpawnerHost
let started: RunningProcess[]

const nextNode = (): string => join(directory, 'next-node')

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'dbcluster-spawner-'))
  program = await buildSpawnerProgram(directory)
})
afterAll(() => rm(directory, { recursive: true, force: true }))
beforeEach(() => {
  host = createSpawnerHost({ program, argument: nextNode(), pollMs: 20 })
  started = []
})
afterEach(() => {
  for (const one of started) one.signal('SIGKILL')
  host.close()
})

const shell = async (script: string, environment: Readonly<Record<string, string>> = {}): Promise<RunningProcess> => {
  const command = { path: '/bin/sh', args: ['-c', script], environment, logFile: join(directory, 'log') }
  const running = await host.spawn(command)
  started.push(running)
  return running
}
const isAlive = (pid: number): boolean => {
  try {
    return process.kill(pid, 0)
  } catch {
    return false
  }
}
const spawnerPid = (): number => host.pid ?? 0

describe('a spawner', () => {
  test('starts processes that are no children of this one, with their output in a file, and tells how each ends', async () => {
    const [three, killed] = await Promise.all([shell('echo "$WHO"; exit 3', { WHO: 'spawned' }), shell('sleep 60')])
    expect(await three.exited).toEqual({ code: 3, signal: undefined })
    expect(await readFile(join(directory, 'log'), 'utf8')).toContain('spawned')
    const parent = (await readFile(`/proc/${killed.pid}/stat`, 'utf8')).split(') ')[1]?.split(' ')[1]
    expect(Number(parent)).toBe(spawnerPid())
    expect(killed.signal('SIGTERM')).toBe(true)
    expect(await killed.exited).toEqual({ code: undefined, signal: 'SIGTERM' })
    expect(killed.signal('SIGTERM')).toBe(false)
  })

  test('keeps its processes in its own session, so that they share one part of the processors', async () => {
    const { pid } = await shell('sleep 60')
    const session = (await readFile(`/proc/${pid}/stat`, 'utf8')).split(') ')[1]?.split(' ')[3]
    expect(Number(session)).toBe(spawnerPid())
  })

  test('gives its processes a lower priority than this process has', async () => {
    const { pid } = await shell('sleep 60')
    expect(getPriority(pid)).toBe(Math.min(getPriority() + 5, 19))
  })

  test('says why a program cannot be started, and goes on', async () => {
    const missing = { path: join(directory, 'missing'), args: [], environment: {}, logFile: join(directory, 'log') }
    await expect(host.spawn(missing)).rejects.toThrow('ENOENT')
    expect(await (await shell('exit 0')).exited).toEqual({ code: 0, signal: undefined })
  })

  test('that is killed leaves its processes alone: they are watched on, and another takes its place', async () => {
    const running = await shell('sleep 60')
    const before = spawnerPid()
    // The system sends SIGHUP to some process groups that have a stopped member.
    running.signal('SIGSTOP')
    process.kill(before, 'SIGKILL')
    await eventually('its end is noticed', () => host.pid !== before)
    expect(isAlive(running.pid)).toBe(true)
    const next = await shell('exit 5')
    expect(await next.exited).toEqual({ code: 5, signal: undefined })
    expect(spawnerPid()).not.toBe(before)
    expect(running.signal('SIGTERM')).toBe(true)
    expect(await running.exited).toEqual({ code: undefined, signal: undefined })
  })

  test.each(['started', 'adopted'])(
    'that replaces a killed one guards a paused process that the node has %s',
    async (how) => {
      const command = { path: '/bin/sleep', args: ['180'], environment: {}, logFile: join(directory, 'log') }
      const own = await (how === 'started' ? host : createNodeProcessHost()).spawn(command)
      started.push(own)
      host.start()
      const running = how === 'started' ? own : await host.find(own, '180')
      const before = spawnerPid()
      process.kill(before, 'SIGKILL')
      await eventually('its end is noticed', () => host.pid !== before)
      // The next spawner has read all earlier messages when it responds.
      await (await shell('exit 0')).exited
      running?.signal('SIGSTOP')
      host.close()
      await own.exited
    },
    60_000,
  )

  test('that is killed is replaced at once while processes run', async () => {
    await shell('sleep 60')
    const before = spawnerPid()
    process.kill(before, 'SIGKILL')
    await eventually('another one runs', () => ![before, undefined].includes(host.pid))
  })

  test('that has lost its node stops its processes, unless another node comes in time; then it ends', async () => {
    // Longer than this test waits: the process must not end by itself.
    const running = await shell('sleep 180')
    const pid = spawnerPid()
    await writeFile(nextNode(), '')
    host.close()
    await pause(1_500)
    expect(await host.find(running, 'sleep 180')).toMatchObject({ pid: running.pid })
    await rm(nextNode())
    await eventually('both are gone', () => !isAlive(running.pid) && !isAlive(pid))
  })

  test('ends with its host when it has no processes', async () => {
    expect(await (await shell('exit 0')).exited).toMatchObject({ code: 0 })
    const pid = spawnerPid()
    host.close()
    await eventually('the spawner is gone', () => !isAlive(pid))
  })
})
