import type { PerformerComponents } from '@dbcluster/coordinator'
import { Answer } from './answer.js'
import { createDirectory, type Directory, hasVotersInSnapshot } from './model/directory.js'
import { examine, withChecksum } from './model/harm.js'
import type { Machine } from './model/machine.js'
import type { WritingWorld } from './sim-new-replicas.js'

type Copies = NonNullable<PerformerComponents['replicas']['newReplicas']>['copies']

/** Copies sleeping replicas between simulated machines. A node that dies during a fetch leaves an empty directory, as a power cut would. */
export const simCopies = (
  machine: Machine,
  { random, fabric, machineOf }: WritingWorld,
  after: (delayMs: number, run: () => void) => void,
): Copies => ({
  check: (about) =>
    new Answer((settle, fail) =>
      after(random.between(0, 5), () => {
        const directory = sleeperOn(machine, about)
        const isAble = directory?.raftId === about.raftId && hasVotersInSnapshot(directory)
        if (isAble && examine(directory).damage === undefined) settle(directory.log.term)
        else fail(new Error('the replica cannot be copied'))
      }),
    ),
  fetch: (about) =>
    new Answer((settle, fail) => {
      const { name, source, stopped, recovery } = about
      const directory = createDirectory(about)
      machine.put(name, directory)
      after(random.between(1, 60), () => {
        const original = fabric.isReachable(machine.peerId, source) ? sleeperOn(machineOf(source), about) : undefined
        if (original === undefined || machine.full) return fail(new Error('the files could not be fetched'))
        const { log, snapshotIndex, slack, harm } = original
        if (harm !== undefined) return fail(new Error('the files were damaged since their check'))
        const stopRecord = machine.temper.verifies ? withChecksum(stopped, original) : stopped
        if (stopRecord.checksum !== (stopped.checksum ?? stopRecord.checksum))
          return fail(new Error('the files do not match the checksum of their source'))
        Object.assign(directory, { log: log.copy(), snapshotIndex, slack, stopRecord, recovery })
        after(random.between(0, 5), () => settle(true))
      })
    }),
})

const sleeperOn = (
  machine: Machine | undefined,
  { name, clusterId, run }: { readonly name: string; readonly clusterId: string; readonly run: number },
): Directory | undefined => {
  const directory = machine?.directory(name)
  return directory?.clusterId === clusterId && directory.stopRecord?.run === run ? directory : undefined
}
