import { setImmediate as nextTurn } from 'node:timers/promises'
import { Deadline } from '@dbcluster/base'
import { SHARED_LOG_LIMITS, type SharedLogRequest } from '@dbcluster/protocol'
import type { DeltaKey } from '@dbcluster/shared-log'
import pLimit from 'p-limit'
import type { DatabaseComponents } from '../components.js'
import { holdersOf } from '../placement.js'
import type { LogPeers } from './log-peers.js'
import type { OpenLog } from './open-log.js'
import type { SleeperHost, Stand } from './sleeper-host.js'

/** The transfers and wakes of one node. Each transfer has one piece in memory. */
const MENDS_AT_ONCE = 4
/** A wake goes on after this time, but the next replica no longer waits for it. */
const WAKE_WITHIN_MS = 5_000

interface Components extends Pick<DatabaseComponents, 'coordinator' | 'gates' | 'logger' | 'network'> {
  readonly sleepers: SleeperHost
  readonly peers: LogPeers
}

/** What one node has answered to a comparison. */
interface Answer {
  readonly peerId: string
  readonly stands: readonly (Stand | null)[]
}

type Comparison = Omit<Extract<SharedLogRequest, { readonly type: 'compare' }>, 'type'>

/** Gives newer files of other nodes to the sleepers that lack deltas (S7). */
export class Mending {
  readonly #components: Components
  readonly #limit = pLimit(MENDS_AT_ONCE)

  constructor(components: Components) {
    this.#components = components
  }

  /** The effect `mendReplicas`. Never rejects. */
  async mend(log: OpenLog, replicas: readonly DeltaKey[]): Promise<void> {
    const { sleepers } = this.#components
    const load = (): Promise<unknown> => Promise.allSettled(replicas.map(({ name }) => sleepers.loadAnyState(name)))
    await load()
    const names = [...new Set(replicas.filter((delta) => !sleepers.isPast(delta)).map(({ name }) => name))]
    if (names.length === 0) return
    const answers = await this.#compare(this.#others(log), { log: log.id, names, isFinal: false })
    await Promise.all(names.map((name, at) => this.#mend(name, answers, { at, isLacking: true })))
    // The core looks at them next.
    await load()
  }

  /** The effect `catchUp`. It holds one page of names at a time, and reads no file of a sleeper that is level with the others. Never rejects. */
  async catchUp(log: OpenLog, isFinal: boolean): Promise<boolean> {
    const members = new Set(this.#components.coordinator.roster?.members.map(({ peerId }) => peerId))
    let peers = this.#others(log).filter((peerId) => members.has(peerId))
    const needed = isFinal && members.size > 0 ? peers.length : Math.floor(log.stored.voters.length / 2)
    let isLevel = true
    try {
      for await (const page of this.#pages(log, isFinal)) {
        const names = page.map(({ name }) => name)
        const answers = await this.#compare(peers, { log: log.id, names, isFinal })
        if (answers.length < needed) return false
        peers = answers.map(({ peerId }) => peerId)
        const lags = (own: Stand, at: number): boolean =>
          answers.some(({ stands: { [at]: other } }) => other && (isNewer(other, own) || hasLeft(other, own)))
        const mends = page.map(async ({ name, own }, at) => !lags(own, at) || this.#mend(name, answers, { at }))
        if ((await Promise.all(mends)).includes(false)) isLevel = false
      }
      return isLevel
    } catch (error) {
      this.#components.logger.warn('The sleepers of a shared log were not compared', { error: String(error) })
      return false
    }
  }

  /** The sleepers of a log on this node. */
  async *#pages(log: OpenLog, isFinal: boolean): AsyncGenerator<readonly { name: string; own: Stand }[]> {
    const { coordinator, network, sleepers } = this.#components
    const readsFiles = isFinal || log.stored.unknown !== undefined
    for (let after: string | undefined = ''; after !== undefined; await nextTurn()) {
      const records = coordinator.databases('', { after, limit: SHARED_LOG_LIMITS.comparedNames })
      after = records.at(-1)?.name
      const page = []
      for (const { name } of records.filter((record) => holdersOf(record).includes(network.peerId))) {
        const own = await sleepers.standOf(name, readsFiles)
        if (own?.sleep?.log === log.stored.name) page.push({ name, own })
      }
      if (page.length > 0) yield page
    }
  }

  /** The answers of the nodes that give one. */
  async #compare(peerIds: readonly string[], comparison: Comparison): Promise<readonly Answer[]> {
    const { network, peers } = this.#components
    const reached = peerIds.filter((peerId) => network.connectedPeers().includes(peerId))
    const ask = async (peerId: string): Promise<Answer> => ({
      peerId,
      stands: await peers.ask(peerId, { type: 'compare', ...comparison }),
    })
    return (await Promise.allSettled(reached.map(ask))).flatMap((one) => (one.status === 'fulfilled' ? one.value : []))
  }

  /** Takes the newest file that it can get. @returns false if a newer one was there, and has not arrived */
  #mend(
    name: string,
    answers: readonly Answer[],
    { at, isLacking }: { at: number; isLacking?: true },
  ): Promise<boolean> {
    const { sleepers, logger } = this.#components
    const others = answers
      .flatMap(({ peerId, stands: { [at]: stand } }) => (stand ? { peerId, stand } : []))
      .sort((a, b) => b.stand.index - a.stand.index)
    return this.#limit(async () => {
      let [isLevel, mustWake] = [true, false]
      for (const { peerId, stand } of others)
        try {
          const own = await sleepers.standOf(name, true)
          if (own?.sleep === undefined) break
          mustWake ||= hasLeft(stand, own, isLacking)
          if (isNewer(stand, own) && (await this.#fetch(name, peerId)) === 'unfit') mustWake = true
        } catch (error) {
          isLevel = false
          logger.warn('A sleeping replica did not get a newer file', { database: name, error: String(error) })
        }
      if (mustWake) await this.#wake(name)
      return isLevel
    })
  }

  #fetch(name: string, peerId: string): ReturnType<SleeperHost['takeNewer']> {
    const { peers, sleepers } = this.#components
    return sleepers.takeNewer(name, {
      offer: async (to) => (await peers.ask(peerId, { type: 'offer', name, to })) ?? undefined,
      piece: (id, offset) => peers.ask(peerId, { type: 'piece', id, offset }),
    })
  }

  async #wake(name: string): Promise<void> {
    const { coordinator, gates } = this.#components
    if (coordinator.ownReplica(name).stopped === undefined) return
    const deadline = new Deadline(WAKE_WITHIN_MS)
    await gates.pass(name, deadline.signal).catch(() => undefined)
    deadline.end()
  }

  #others({ stored }: OpenLog): readonly string[] {
    return stored.voters.filter((peerId) => peerId !== this.#components.network.peerId)
  }
}

/** Whether another replica may have a file for this sleeper. */
const isNewer = (other: Stand, own: Stand): boolean =>
  other.index > own.index && (other.sleep === undefined || other.sleep.id === own.sleep?.id)

/** Whether another replica takes deltas in a later sleep. No file helps a replica whose database has run without it, but a wake does. */
const hasLeft = ({ sleep }: Stand, own: Stand, isWritten = sleep?.isWritten): boolean =>
  isWritten === true && sleep?.mayPledge === true && sleep.id !== own.sleep?.id && sleep.run >= (own.sleep?.run ?? 0)
