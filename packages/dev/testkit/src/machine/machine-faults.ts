import { execFile, spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { setTimeout as pause } from 'node:timers/promises'
import { promisify } from 'node:util'
import type { TestNode } from '../cluster/test-node.js'
import { eventually } from '../eventually.js'
import {
  isAlive,
  isStopped,
  type ProcessRef,
  processesBelow,
  signalProcess,
  startTimeOf,
} from '../process/process-table.js'
import type { OwnDisk, OwnDisks } from './own-disks.js'

const run = promisify(execFile)
const MIB = 1024 * 1024
/** What a node logs when it gives up. Its stop may take many seconds. */
const GIVES_UP = 'The node stops because of an error'

/** A node as a machine of its own. */
export interface NodeMachine {
  readonly node: TestNode
  readonly disks?: OwnDisks | undefined
}

/** What a fault draws its choices from, and how long it lasts. */
export interface Course {
  /** A whole number from `low` to `high`, both included. */
  integer(low: number, high: number): number
  /** The fault ends when this resolves. It is called when the fault has begun. */
  hold(): Promise<unknown>
}

/** Something that goes wrong on the machine of one node. It touches only the processes and the disks of that node. */
export interface MachineFault {
  readonly name: string
  /** What it needs beside signals. */
  readonly needs?: 'disks' | 'prlimit'
  /** Whether the node may end. Its service manager would then start it again. */
  readonly mayEndNode: boolean
  /** Resolves when the machine is in order again. */
  strike(machine: NodeMachine, course: Course): Promise<void>
}

/** The node first, and each other process after its parent. An rqlited may be the child of an earlier spawner. */
const processesOf = (node: TestNode): readonly ProcessRef[] => {
  const own = node.running
    ? [{ pid: node.pid, startTime: startTimeOf(node.pid) ?? '' }, ...processesBelow(node.pid)]
    : []
  return [...own, ...node.rqliteds().filter(({ pid }) => own.every((one) => one.pid !== pid))]
}

const whileFull = async (disk: OwnDisk | undefined, freeBytes: number, { hold }: Course): Promise<void> => {
  if (disk === undefined) throw new Error('the node has no disks of its own')
  try {
    await disk.fill(freeBytes)
    await hold()
  } finally {
    await disk.free()
  }
}

const LIMIT_LINES = { nofile: /^Max open files +\S+ +(\S+)/m, data: /^Max data size +\S+ +(\S+)/m } as const

const procValue = ({ pid }: ProcessRef, file: string, pattern: RegExp): string | undefined => {
  try {
    return pattern.exec(readFileSync(`/proc/${pid}/${file}`, 'utf8'))?.[1]
  } catch {
    return undefined
  }
}

/** Lowers a soft limit of all processes of a node (prlimit(1)), and then raises it to the hard limit. */
const whileLimited = async (
  node: TestNode,
  { resource, lowOf }: { resource: keyof typeof LIMIT_LINES; lowOf: (ref: ProcessRef) => number },
  { hold }: Course,
): Promise<void> => {
  const set = async (ref: ProcessRef, soft: number | string | undefined): Promise<void> => {
    if (soft === undefined || !isAlive(ref)) return
    await run('prlimit', [`--pid=${ref.pid}`, `--${resource}=${soft}:`]).catch((error: unknown) => {
      if (isAlive(ref)) throw error
    })
  }
  const limited = processesOf(node)
  const raise = (refs: readonly ProcessRef[]): Promise<unknown> =>
    Promise.all(refs.map((ref) => set(ref, procValue(ref, 'limits', LIMIT_LINES[resource]))))
  try {
    await Promise.all(limited.map((ref) => set(ref, lowOf(ref))))
    await hold()
  } finally {
    await raise(limited)
    // Processes that began meanwhile have inherited the limit.
    const newer = [...processesOf(node), ...limited.filter(isAlive).flatMap(({ pid }) => processesBelow(pid))]
    await raise(newer.filter(({ pid }) => limited.every((ref) => ref.pid !== pid)))
  }
}

/** Repeats a step until the fault ends. */
const repeatDuring = async ({ hold }: Course, step: () => Promise<unknown>): Promise<void> => {
  let isOver = false
  const held = hold().finally(() => {
    isOver = true
  })
  do await step()
  while (!isOver)
  await held
}

/** All kinds. */
export const MACHINE_FAULTS: readonly MachineFault[] = [
  {
    name: 'full-disk',
    needs: 'disks',
    mayEndNode: true,
    // With a little room, writes succeed and snapshots do not.
    strike: ({ disks }, course) => whileFull(disks?.data, course.integer(0, 1) * course.integer(1, 25) * MIB, course),
  },
  {
    name: 'full-tmp',
    needs: 'disks',
    mayEndNode: false,
    strike: ({ disks }, course) => whileFull(disks?.temporary, 0, course),
  },
  {
    name: 'no-descriptors',
    needs: 'prlimit',
    mayEndNode: true,
    // Open descriptors keep working.
    strike: ({ node }, course) => whileLimited(node, { resource: 'nofile', lowOf: () => 3 }, course),
  },
  {
    name: 'little-memory',
    needs: 'prlimit',
    mayEndNode: true,
    strike: ({ node }, course) => {
      const spareBytes = course.integer(0, 2) * MIB
      const lowOf = (ref: ProcessRef): number =>
        1024 * Number(procValue(ref, 'status', /^VmData:\s+(\d+)/m) ?? 0) + spareBytes
      return whileLimited(node, { resource: 'data', lowOf }, course)
    },
  },
  {
    name: 'killed-children',
    mayEndNode: false,
    strike: ({ node }, course) =>
      repeatDuring(course, () => {
        const spared = [...(node.running ? [node] : []), ...node.rqliteds()].map(({ pid }) => pid)
        for (const ref of processesOf(node))
          if (!spared.includes(ref.pid) && course.integer(0, 2) > 0) signalProcess(ref, 'SIGKILL')
        return pause(course.integer(500, 2_500))
      }),
  },
  {
    name: 'overload',
    mayEndNode: false,
    // Each process runs for about a tenth of the time. A real load would also slow down all else on this machine.
    strike: ({ node }, course) =>
      repeatDuring(course, async () => {
        // A leader that its node has paused stays so.
        const starved = processesOf(node).filter((ref) => !isStopped(ref) && signalProcess(ref, 'SIGSTOP'))
        await pause(course.integer(200, 1_200))
        for (const ref of starved) signalProcess(ref, 'SIGCONT')
        await pause(course.integer(30, 120))
      }),
  },
]

/** Why a machine cannot have a fault; undefined if it can. */
export const whyNoFault = ({ needs }: MachineFault, { disks }: NodeMachine): string | undefined => {
  if (needs === 'disks' && disks === undefined) return 'the nodes have no disks of their own, which takes root'
  if (needs === 'prlimit' && spawnSync('prlimit', ['--version']).status !== 0) return 'the program prlimit is missing'
  return undefined
}

/**
 * Lets a fault strike, and waits for the end of a node that has given up. The caller starts that node again.
 * @throws Error if the fault has ended a process that must outlast it
 */
export const strikeMachine = async (fault: MachineFault, machine: NodeMachine, course: Course): Promise<void> => {
  const { node } = machine
  const logged = node.output.length
  await fault.strike(machine, course)
  // The node may notice the fault only now.
  await pause(1_500)
  const log = node.output.slice(logged)
  if (log.includes(GIVES_UP)) await eventually(`node ${node.index} has stopped`, () => !node.running)
  if (!node.running && !fault.mayEndNode) throw new Error(`${fault.name} has ended node ${node.index}`)
  if (fault.name === 'overload' && log.includes('A process that serves HTTP ended'))
    throw new Error(`overload has ended a serving process of node ${node.index}`)
}
