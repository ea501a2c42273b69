import { cp, lstat, rename, rm } from 'node:fs/promises'
import { setTimeout as pause } from 'node:timers/promises'
import { eventually } from '@dbcluster/testkit'
import type { Member } from '../../cluster/member.js'
import { always, type Fault } from '../fault.js'
import type { Field } from '../field.js'
import { allServe, crowdIsWhole, PATIENCE } from '../settle.js'

/** A node counts once for each health check. One count is enough; the others are for a busy machine. */
const COUNTS = 3
/** What a node logs when it learns that its disk is old. */
const NOTICED = 'This machine was set back'
/** What a node logs when all disks of a database went back. */
const ABANDONED = 'The disks of a database were set back'
/** What it logs at each start, also when it restarts within its process. */
const STARTED = 'The HTTP API is served'

/**
 * The whole data directory of a node is set back to an older copy, like a virtual machine to a snapshot. Its replicas have
 * acknowledged writes since. The node must notice that, and join as a new one.
 */
export const rollBackMachine: Fault = {
  name: 'roll-back-machine',
  refusal: always,
  strike: async (field, begin) => {
    const database = field.random.pick(field.databases)
    await allServe(field)
    // The data directory of the small node is a file system of its own, which cannot be renamed.
    const member = field.random.pick((await field.holdersOf(database)).filter(({ isSmall }) => !isSmall))
    const { node, name } = member
    const copy = `${node.dataDir}-copy`
    begin(name)
    try {
      await (field.random.chance(0.5) ? copyRunning : copyStopped)(field, member, copy)
      await countsOn(field, member)
      await member.powerCut()
      await rm(node.dataDir, { recursive: true, maxRetries: 3 })
      await rename(copy, node.dataDir)
    } finally {
      await rm(copy, { recursive: true, force: true })
    }
    const logged = node.output.length
    await field.start([member])
    await eventually(`${name} notices that it was set back`, () => node.output.includes(NOTICED, logged), PATIENCE)
    const noticed = node.output.indexOf(NOTICED, logged)
    await eventually(`${name} starts anew`, () => node.output.includes(STARTED, noticed), PATIENCE)
    await isHealthy(field, member)
    await allServe(field)
    const misled = field.members.find((one) => one.node.output.includes(ABANDONED))
    if (misled !== undefined) throw new Error(`${misled.name} has abandoned backups, although no database was set back`)
  },
}

const copyStopped = async (field: Field, member: Member, to: string): Promise<void> => {
  await member.node.kill('SIGTERM')
  await cp(member.node.dataDir, to, { recursive: true })
  await field.start([member])
}

/** Like the snapshot of a provider: the copy has what a power cut would leave. */
const copyRunning = async (_field: Field, member: Member, to: string): Promise<void> => {
  member.signalAll('SIGSTOP')
  const isCopied = async (path: string): Promise<boolean> => !(await lstat(path)).isSocket()
  await cp(member.node.dataDir, to, { recursive: true, filter: isCopied }).finally(() => member.signalAll('SIGCONT'))
}

/**
 * Waits until the other nodes know a higher count than the copy has. By design, a node does not notice the loss of what
 * happened after its last count (the coordinator's DESIGN.md, "A machine that is set back").
 */
const countsOn = async (field: Field, member: Member): Promise<void> => {
  await allServe(field)
  for (let count = 0; count < COUNTS; count += 1) {
    await isHealthy(field, member)
    await pause(field.healthCheckMs)
  }
  // A database does not survive the loss of a disk while another of its replicas is being replaced.
  await crowdIsWhole(field)
  await allServe(field)
}

/** Waits until every node, this one included, answers and sees this one as healthy. */
const isHealthy = async (field: Field, member: Member): Promise<void> => {
  for (const { peerId, name } of field.members) {
    const sees = async (): Promise<boolean> => {
      const { nodes } = await field.cluster.line.ask(peerId, { op: 'networkStatus' }, { timeoutMs: 5_000 })
      return nodes.some(({ peer_id, health }) => peer_id === member.peerId && health === 'healthy')
    }
    await eventually(`${name} sees ${member.name} as healthy`, sees, PATIENCE)
  }
}
