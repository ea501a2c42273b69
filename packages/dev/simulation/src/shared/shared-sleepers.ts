import type { PerformerComponents, WrittenFiles } from '@dbcluster/coordinator'
import { Answer } from '../answer.js'
import type { Query } from '../query.js'
import { historyOf } from '../serving.js'
import type { Sleepers, Ways } from '../sleepers.js'
import type { ModelLog } from './model-log.js'
import type { SharedShell, SharedSurroundings } from './shared-shell.js'
import type { HostedSleeper } from './sleeper-host.js'

type Replicas = PerformerComponents['replicas']

/** What the seams of a node use of the simulation, beside what its shell does. */
export interface SleeperSurroundings extends SharedSurroundings {
  /** The share of writes that wake their database for no reason. */
  readonly wakeShare: number
  createLog(voters: readonly string[]): ModelLog
  onCrashed(shell: SharedShell): void
}

/** A query that the log cannot serve is repeated in this share of the cases, and otherwise wakes its database. */
const PATIENCE = 0.8

/** Connects the shared logs of one process with its coordinator, its host and its query path. */
export class SharedSleepers implements Sleepers {
  readonly files: WrittenFiles
  readonly #shell: SharedShell
  readonly #around: SleeperSurroundings
  /** The starts that wait for a release, by database. */
  readonly #starts = new Map<string, object>()

  constructor(shell: SharedShell, around: SleeperSurroundings) {
    const { node, core, sabotage } = shell
    const disk = around.diskOf(node)
    this.#shell = shell
    this.#around = around
    this.files = {
      endOf: (name, stopped) => {
        const directory = node.machine.directory(name)
        if (directory?.stopRecord?.run !== stopped.run || directory.clusterId !== stopped.clusterId) return stopped
        const { index, term } = disk.positionOf(directory)
        return { lastIndex: index, lastTerm: term }
      },
      mayHold: (name) => {
        const directory = node.machine.directory(name)
        const isFolded = directory !== undefined && disk.walOf(directory).entries.length === 0
        return isFolded && (!core.isBound(name) || sabotage.skips === 'close before a hold')
      },
    }
  }

  wrap(components: PerformerComponents): PerformerComponents {
    const { replicas, hashContent } = components
    const { copies } = replicas.newReplicas
    const { sleepers, sabotage } = this.#shell
    const cancelStart = <T>(name: string, result: T): T => {
      this.#starts.delete(name)
      return result
    }
    const check: typeof copies.check = (about) =>
      new Answer((settle, fail) =>
        this.#release(about.name, sabotage.skips !== 'close before a hold', (ok) => {
          if (ok && sleepers.fold(about.name)) copies.check(about).then(settle, fail)
          else fail(new Error('the replica is not released'))
        }),
      )
    return {
      ...components,
      hashContent: (name) => (sleepers.fold(name) ? hashContent(name) : Answer.of(undefined)),
      replicas: {
        ...replicas,
        start: (request, tell) => this.#start(request, tell, replicas),
        sleep: (name, about) => cancelStart(name, replicas.sleep(name, about)),
        halt: (name) => cancelStart(name, replicas.halt(name)),
        remove: (name, why) => cancelStart(name, replicas.remove(name, why)),
        newReplicas: { ...replicas.newReplicas, copies: { ...copies, check } },
      },
    }
  }

  beforeVote(name: string, vote: () => void): void {
    if (this.#shell.sabotage.skips === 'doubt before a vote') vote()
    else this.#shell.ask('currentAsked', name, (ok) => ok && vote())
  }

  serve(query: Query, ways: Ways): void {
    const { world, wakeShare } = this.#around
    const sleeper = this.#shell.sleepers.sleeperOf(query.name)
    const giveUp = (why: string): void => (world.random.chance(PATIENCE) ? ways.again(why) : ways.wake())
    if (sleeper === undefined || this.#shell.node.core?.ownReplica(query.name).stopped === undefined) ways.wake()
    else if (query.value === undefined) this.#read(query, ways, giveUp)
    else if (world.random.chance(wakeShare)) ways.wake()
    else this.#write({ ...query, value: query.value }, sleeper, { ...ways, giveUp })
  }

  end(): void {
    this.#around.onCrashed(this.#shell)
  }

  #read({ name, key }: Query, ways: Ways, giveUp: (why: string) => void): void {
    const { node, sleepers } = this.#shell
    this.#shell.ask('currentAsked', name, (ok) => {
      if (!ok) return giveUp('the file is in doubt')
      ways.prove((proof) => {
        const directory = sleepers.sleeperOf(name)?.directory
        const isSame = directory?.clusterId === proof?.clusterId && directory?.stopRecord?.run === proof?.run
        if (directory === undefined || proof === undefined || !isSame) return giveUp('no proof of sleep')
        const entries = this.#around.diskOf(node).entriesOf(directory).slice(0, proof.lastIndex)
        const writes = entries.flatMap(({ command }) => (command.kind === 'write' ? command.write : []))
        ways.done({
          ok: true,
          value: writes.findLast((write) => write.key === key)?.value,
          history: historyOf(directory),
        })
      })
    })
  }

  #write(
    { id, name, key, value }: Required<Query>,
    { directory, sleep, position: base, voters }: HostedSleeper,
    ways: Ways & { giveUp(why: string): void },
  ): void {
    const shell = this.#shell
    const { world, ledger } = this.#around
    const log = shell.logOf(voters) ?? this.#around.createLog(voters)
    const writer = shell.writerOf(log)
    const cluster = world.fabric.record(directory.clusterId, directory.recovery)
    log.wake()
    if (writer === undefined || cluster === undefined)
      return world.random.chance(this.#around.unrest)
        ? ways.giveUp('the log has no leader')
        : ways.again('the log has no leader')
    if (writer !== shell.node.peerId) return ways.forward(writer)
    const content = ledger.make({ id, key, value }, cluster)
    const [history, app = ''] = [historyOf(directory), name.split('_')[0]]
    shell.after(world.random.between(0.1, 3), () =>
      shell.propose({ name, app, sleep, base, index: base.index + 1, content }, (outcome) => {
        ledger.onEnded(content, outcome)
        if (outcome.type === 'committed') ways.done({ ok: true, value, history })
        else if (outcome.type === 'unknown') ways.done({ ok: false, sure: false, why: 'the log did not answer' })
        else if (outcome.reason === 'stale' || outcome.reason === 'notWriter') ways.again(outcome.reason)
        else ways.giveUp(outcome.reason)
      }),
    )
  }

  #release(name: string, isNeeded: boolean, then: (ok: boolean) => void): void {
    if (isNeeded) this.#shell.ask('releaseAsked', name, then)
    else this.#shell.after(0, () => then(true))
  }

  #start(request: Parameters<Replicas['start']>[0], tell: Parameters<Replicas['start']>[1], host: Replicas): void {
    const { name } = request
    const { sleepers, sabotage } = this.#shell
    const isRecovery = request.start.kind === 'recover'
    this.#starts.set(name, request)
    this.#release(name, !isRecovery && sabotage.skips !== 'close before a start', (ok) => {
      if (this.#starts.get(name) !== request) return
      if (!ok) return tell({ type: 'replicaFailed', error: 'its shared log has not released it' })
      if (isRecovery) this.#salvage(name)
      if (!sleepers.fold(name))
        return tell({ type: 'replicaFailed', error: 'there is too little room', cause: 'noRoom' })
      const sleeper = sleepers.sleeperOf(name)
      const stopRecord = sleeper?.directory.stopRecord
      if (sleeper !== undefined) sleepers.seal(sleeper)
      host.start(request, tell)
      // Until the new lineage is on disk, the replica is a sleeper whose pledges stand.
      this.#around.world.schedule.after(0, () => {
        if (isRecovery && sleeper !== undefined) sleeper.directory.stopRecord = stopRecord
        if (!isRecovery && sleeper !== undefined) this.#checkVoters(name, sleeper)
        this.#around.ledger.checkExposure()
      })
    })
  }

  /** A replica that has started has the voters of its sleep, also after a copy. */
  #checkVoters(name: string, { directory, voters }: HostedSleeper): void {
    const own = directory.log.voters.map(({ id }) => id).sort()
    if (directory.stopRecord === undefined && own.join() !== voters.join())
      this.#around.world.monitor.fail('I3 old voters', `${name} starts as ${directory.raftId} with the voters [${own}]`)
  }

  /** The survivor of a recovery takes all that its node has stored of the log, which may have no leader. */
  #salvage(name: string): void {
    const { node, sleepers, sabotage } = this.#shell
    const sleeper = sleepers.sleeperOf(name)
    const log = sleeper && this.#shell.logOf(sleeper.voters)
    if (log === undefined || log.isLost || sabotage.skips === 'salvage the log') return
    for (const { deltas } of log.keptAt(log.memberOf(node)?.stored ?? 0))
      for (const delta of deltas) if (delta.name === name) sleepers.append(delta)
  }
}
