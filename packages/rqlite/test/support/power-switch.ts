import { EventEmitter, once } from 'node:events'
import fs, { readdirSync, readFileSync, readlinkSync, watch } from 'node:fs'
import { type FileHandle, open } from 'node:fs/promises'
import { join } from 'node:path'
import { callbackify, promisify } from 'node:util'
import { eventually } from './eventually.js'
import { NAME, type TestHost } from './host-bench.js'
import type { PowerDisk } from './power-disk.js'
import { directoryOf } from './replica-rows.js'

/** A host whose data is on a disk of its own. */
export interface Machine {
  readonly test: TestHost
  readonly disk: PowerDisk
}

/** Where the power fails, and what the disk keeps. */
export interface Cut {
  /** A step is `sync PATH`, which the host is about to do, or `name NAME`, which has just appeared or gone among the snapshots. */
  readonly isAt: (step: string) => boolean
  /** See {@link PowerDisk.cutPower}. */
  readonly isWritten?: () => boolean
}

/**
 * Runs some work of a host, and cuts the power at one of its steps, or else at its end. The replica is stopped afterwards, and its
 * disk has what the cut left.
 * @returns the step; undefined if the work ended first
 */
export const cutDuring = async (
  { test, disk }: Machine,
  { isAt, isWritten }: Cut,
  work: () => Promise<unknown>,
): Promise<string | undefined> => {
  const events = new EventEmitter()
  const [reached, dead] = [once(events, 'off'), once(events, 'dead')]
  const syncs: Promise<unknown>[] = []
  let isOff = false
  const switchOff = (step?: string): void => {
    if (!isOff) signal(test, 'SIGSTOP')
    isOff = true
    events.emit('off', step)
  }
  const onStep = (step: string): void => {
    if (!isOff && isAt(step)) switchOff(step)
  }
  const endGate = await gateSyncs(disk.path, async (path, sync) => {
    onStep(`sync ${path.slice(directoryOf(test).length + 1)}`)
    if (isOff) return dead.then(() => Promise.reject(new Error('the power is off')))
    const done = sync()
    syncs.push(done)
    return done
  })
  const watcher = watchNames(test, (name) => onStep(`name ${name}`))
  try {
    const ended = work().finally(() => switchOff())
    ended.catch(() => undefined)
    const [step] = (await reached) as [string | undefined]
    await Promise.allSettled(syncs)
    await eventually('rqlited stands still', () => isFrozen(test))
    await disk.cutPower(isWritten)
    signal(test, 'SIGKILL')
    events.emit('dead')
    await test.host.halt(NAME)
    // Work that fails before the cut would hide the steps after it.
    if (step === undefined) await ended
    return step
  } finally {
    watcher?.close()
    endGate()
    await disk.restorePower()
  }
}

const signal = ({ host }: TestHost, name: NodeJS.Signals): void => {
  const pid = host.get(NAME)?.pid
  try {
    if (pid !== undefined) process.kill(pid, name)
  } catch {
    // It has just ended.
  }
}

const isFrozen = ({ host }: TestHost): boolean => {
  const tasks = `/proc/${host.get(NAME)?.pid}/task`
  try {
    return readdirSync(tasks).every((task) => /\) [TZ] /.test(readFileSync(join(tasks, task, 'stat'), 'utf8')))
  } catch {
    return true // It has ended.
  }
}

const watchNames = (test: TestHost, onName: (name: string) => void): { close(): void } | undefined => {
  try {
    return watch(join(directoryOf(test), 'rqlite', 'rsnapshots'), (event, name) => {
      if (event === 'rename') onName(String(name))
    })
  } catch {
    return undefined // The replica has never run.
  }
}

type Gate = (path: string, sync: () => Promise<void>) => Promise<void>

const gates = new Map<string, Gate>()
const { fsync } = fs
let ungated: FileHandle['sync'] | undefined

/** Sends each sync that this process makes below a directory through a gate. @returns a function that ends this */
const gateSyncs = async (directory: string, gate: Gate): Promise<() => void> => {
  const probe = await open(directory)
  const handles: FileHandle = Object.getPrototypeOf(probe)
  await probe.close()
  const sync = ungated ?? handles.sync
  ungated = sync
  gates.set(directory, gate)
  handles.sync = function (this: FileHandle) {
    return throughGate(this.fd, () => sync.call(this))
  }
  Object.assign(fs, { fsync: callbackify((file: number) => throughGate(file, () => promisify(fsync)(file))) })
  return () => {
    gates.delete(directory)
    if (gates.size > 0) return
    handles.sync = sync
    fs.fsync = fsync
  }
}

const throughGate = (file: number, sync: () => Promise<void>): Promise<void> => {
  const path = readlinkSync(`/proc/self/fd/${file}`)
  const [, gate] = [...gates].find(([below]) => path.startsWith(below)) ?? []
  return gate === undefined ? sync() : gate(path, sync)
}
