import type { PerformerComponents } from '@dbcluster/coordinator'
import { successorName } from '@dbcluster/protocol'
import { Answer } from './answer.js'
import { createDirectory } from './model/directory.js'
import { withChecksum } from './model/harm.js'
import type { Machine } from './model/machine.js'
import type { Command } from './model/raft/entry.js'
import type { RaftFabric } from './model/raft/raft-fabric.js'
import type { Random } from './random.js'

/** What a machine needs of the world to write a replica. */
export interface WritingWorld {
  readonly random: Random
  readonly fabric: RaftFabric
  readonly machineOf: (peerId: string) => Machine | undefined
}

/**
 * Writes replicas of new databases on a simulated machine. A directory is first empty, then complete, and then reported. The node may
 * die between these steps, and so leaves what a power cut would.
 */
export const simNewReplicas = (
  machine: Machine,
  { random, fabric, machineOf }: WritingWorld,
  after: (delayMs: number, run: () => void) => void,
): Omit<PerformerComponents['replicas']['newReplicas'], 'copies'> => ({
  write: ({ name, clusterId, decree, assignment: { raftId, raftPort }, voters }) =>
    new Answer((settle, fail) => {
      const directory = createDirectory({ clusterId, raftId })
      machine.put(name, directory)
      after(random.between(1, raftPort === 0 ? 30 : 1_000), () => {
        const source = decree.replicas[0]?.peerId ?? ''
        const seeds = fabric.isReachable(machine.peerId, source) ? machineOf(source)?.seeds : undefined
        const content = decree.seed === undefined ? [] : seeds?.get(decree.seed)
        const fails = machine.full || random.chance(machine.temper.failure) || machine.directory(name) !== directory
        if (content === undefined || fails) return fail(new Error('the files could not be written'))
        const commands: Command[] = [
          { kind: 'config', voters },
          ...content.map((write) => ({ kind: 'write', write }) as const),
        ]
        const log = fabric.group({ clusterId, recovery: 0 }, name).record.written(raftId, commands)
        const sorted = [...voters].sort((a, b) => (a.id < b.id ? -1 : 1))
        const record = { clusterId, run: 0, lastIndex: log.lastIndex, lastTerm: 1, voters: sorted }
        const stopRecord = machine.temper.verifies ? withChecksum(record, directory) : record
        Object.assign(directory, { log, stopRecord, snapshotIndex: log.lastIndex })
        after(random.between(0, 5), () => settle(stopRecord))
      })
    }),
  rename: ({ name, clusterId }) =>
    new Answer((settle) =>
      after(random.between(1, 30), () => {
        if (machine.directory(successorName(name))?.clusterId === clusterId) {
          machine.remove(name, 'another replica takes its place', '')
          machine.takeName(name)
        }
        after(random.between(0, 5), () => settle())
      }),
    ),
})
