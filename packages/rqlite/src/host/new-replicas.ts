import { join } from 'node:path'
import { syncPath } from '@dbcluster/base'
import type { WrittenFiles } from '../sleeper/written-files.js'
import { ReplicaCopies } from './copies/replica-copies.js'
import type { HostedIntegrity } from './hosted-integrity.js'
import type { NewReplicas, ReplicaHostComponents, ReplicaHostInit } from './replica-host.js'
import { noRoom, type RoomWatch } from './room-watch.js'
import type { Seeds } from './seeds/seeds.js'
import { writeReplica } from './seeds/write-replica.js'
import type { Sleepers } from './sleepers.js'
import { replicaSpecOf } from './start/replica-spec-of.js'
import { makeRoom, type Owner } from './take-name.js'
import type { TaskQueues } from './task-queues.js'

interface Components extends Pick<ReplicaHostComponents, 'security' | 'fetchFile' | 'beforeLeavingSleep'> {
  readonly tasks: TaskQueues
  readonly room: RoomWatch
  readonly seeds: Seeds
  readonly integrity: HostedIntegrity
  readonly written: WrittenFiles
  readonly sleepers: Pick<Sleepers, 'position'>
  /** Ends what runs under a name. */
  readonly stop: (name: string) => Promise<void>
  readonly takeName: (name: string, owner: Owner) => Promise<void>
}

/** The part of a host that makes replicas without a process. */
export const createNewReplicas = (
  { dataDir, timing, dateMs, raftListenHost }: ReplicaHostInit,
  components: Components,
): NewReplicas => {
  const { tasks, room, seeds, security, stop, takeName } = components
  const copies = new ReplicaCopies(dataDir, { ...components, dateMs })
  return {
    copies,
    write: (replica) =>
      tasks.take(replica.name, async (signal) => {
        const launch = { start: { kind: 'restart' }, recovery: 0 } as const
        const directory = join(dataDir, replica.name)
        const spec = replicaSpecOf(replica, { directory, ...launch, timing, security, raftListenHost })
        if (await room.look()) throw noRoom(dataDir)
        await makeRoom({ dataDir, dateMs }, replica.name, spec, stop)
        return writeReplica(replica, spec, { seeds, signal })
      }),
    rename: ({ name, clusterId }) =>
      tasks.take(name, async () => {
        await makeRoom({ dataDir, dateMs }, name, { clusterId }, stop)
        await takeName(name, { clusterId })
        await syncPath(dataDir)
      }),
    serveFile: async (request) => ('seed' in request ? seeds.read(request.seed) : copies.serve(request)),
  }
}
