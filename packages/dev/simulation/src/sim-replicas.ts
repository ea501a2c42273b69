import type { PerformerComponents } from '@dbcluster/coordinator'
import { successorName } from '@dbcluster/protocol'
import { Answer } from './answer.js'
import { hasVotersInSnapshot } from './model/directory.js'
import { withChecksum } from './model/harm.js'
import type { Machine } from './model/machine.js'
import type { PortPool } from './model/port-pool.js'
import type { RaftFabric } from './model/raft/raft-fabric.js'
import type { Random } from './random.js'
import { checkStart, simIntegrity } from './sim-integrity.js'

type Replicas = PerformerComponents['replicas']
type View = Parameters<Parameters<ReturnType<Replicas['view']>['then']>[0] & object>[0]

/** How long rqlited may take for an answer. */
const ANSWER_MS = 2_000

/** A node as the owner of a machine and its ports. */
export interface HostingNode {
  readonly peerId: string
  readonly machine: Machine
  readonly ports: PortPool
}

/** A simulated machine as the host of a node's replicas. */
export const simReplicas = (
  node: HostingNode,
  { random, fabric }: { readonly random: Random; readonly fabric: RaftFabric },
  after: (delayMs: number, run: () => void) => void,
): Omit<Replicas, 'newReplicas'> => {
  const { machine, ports } = node
  const later = <T>(delayMs: number, make: () => T): Answer<T> =>
    new Answer((settle) => after(delayMs, () => settle(make())))
  const leaderOf = (name: string) => {
    const server = machine.server(name)
    return server === undefined ? undefined : fabric.groupOf(server).leaderFor(server)
  }
  const view = (name: string): View => {
    const sight = machine.sight(name)
    if (sight === undefined) return undefined
    const { lastIndex: lastLogIndex, lastTerm: lastLogTerm, voters, ...same } = sight
    return { ...same, lastLogIndex, lastLogTerm, voters: [...voters] }
  }
  return {
    start: (request, listener) => {
      const { name, assignment } = request
      const { host, httpPort, raftPort } = assignment
      if (machine.isUnderFormerName(request)) ports.release(successorName(name))
      const launch = (): void => {
        const refusal = checkStart(machine, request)
        if (refusal === undefined) machine.start(request, listener)
        else after(1, () => listener(refusal))
      }
      if (ports.reserve(name, { host, httpPort, raftPort })) after(0, launch)
      else
        after(1, () =>
          listener({ type: 'replicaFailed', error: `port ${httpPort} is held by another`, cause: 'portsTaken' }),
        )
    },
    remove: (name, { clusterId, reason }) =>
      later(random.chance(0.1) ? random.between(500, 5_000) : random.between(5, 40), () => {
        if (machine.remove(name, reason, clusterId)) ports.release(successorName(name))
        ports.release(name)
      }),
    view: (name) => later(1, () => view(name)),
    sleep: (name, about) =>
      new Answer((settle) =>
        after(0, () =>
          machine.sleep({ name, ...about }, (record) => {
            const directory = machine.directory(name)
            const isNew = record !== undefined && record.checksum === undefined
            if (!isNew || directory === undefined || !machine.temper.verifies) return settle(record)
            directory.stopRecord = withChecksum(record, directory)
            settle(directory.stopRecord)
          }),
        ),
      ),
    halt: (name) => new Answer<void>((settle) => after(0, () => machine.halt(name, { stepDown: true }, settle))),
    integrity: machine.temper.verifies ? simIntegrity(machine, after) : { verify: () => Answer.of({}) },
    untilActive: () => Answer.of(undefined),
    proveVoters: (name) =>
      new Answer((settle) => {
        const before = view(name)
        const leader = leaderOf(name)
        let isOver = false
        const end = (isProved: boolean): void => {
          if (isOver) return
          isOver = true
          const present = view(name)
          const isSame = before?.leaderId === present?.leaderId && before?.isLeader === present?.isLeader
          settle(isProved && isSame ? before : undefined)
        }
        // A read through the log, passed on to the leader if need be.
        if (leader === undefined) return after(1, () => end(false))
        fabric
          .groupOf(leader)
          .propose(leader, { kind: 'noop' }, (outcome) => after(1, () => end(outcome === 'committed')))
        after(ANSWER_MS, () => end(false))
      }),
    removeVoter: (name, raftId) =>
      new Answer((settle, fail) => {
        const leader = leaderOf(name)
        if (leader === undefined) return after(1, () => fail(new Error('no leader')))
        fabric.groupOf(leader).change(
          leader,
          (voters) => (voters.some(({ id }) => id === raftId) ? voters.filter(({ id }) => id !== raftId) : undefined),
          (outcome) => after(1, () => (outcome === 'committed' ? settle() : fail(new Error(outcome)))),
        )
      }),
    hasVotersInSnapshot: (name) => later(1, () => hasVotersInSnapshot(machine.directory(name))),
    dial: (host, raftPort, name = '') =>
      later(2, () => {
        const server = fabric.at(`${host}:${raftPort}`)
        const isSibling = server?.clusterId === machine.server(name)?.clusterId
        return server?.up === true && isSibling && fabric.isReachable(node.peerId, server.peerId)
      }),
    shortenLog: () => later(1, () => undefined),
    inspect: () => later(1, () => machine.found()),
  }
}
