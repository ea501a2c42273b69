import { jest } from '@jest/globals'
import type { WatchedReplica } from '../../src/elections/watched-replica.js'
import { Elections } from '../../src/index.js'
import { ModelReplica } from './model-raft.js'
import { silentLogger } from './silent-logger.js'

const realImmediate = setImmediate

export const PERIOD_MS = 1_000

export interface Member {
  readonly raft: ModelReplica
  readonly node: ModelNode
  watched: WatchedReplica
}

/** Real elections over model replicas and a model network. It needs jest's fake timers. */
export class ModelNetwork {
  readonly nodes: ModelNode[] = []
  readonly databases: Member[][]
  readonly followLoadAfterMs: number
  isLost = (_from: ModelNode, _to: ModelNode) => false
  sentBytes = 0

  constructor(nodes = 3, databases = 1, followLoadAfterMs = 30_000) {
    this.followLoadAfterMs = followLoadAfterMs
    for (let at = 0; at < nodes; at += 1) this.nodes.push(new ModelNode(`n${at}`, this))
    this.databases = Array.from({ length: databases }, () => {
      const all: ModelReplica[] = []
      return this.nodes.map((node) => ({ node, raft: new ModelReplica(node.peerId, all) }) as Member)
    })
    for (const node of this.nodes) node.start()
    const all = this.databases.flat()
    setInterval(() => all.map(({ raft }) => raft.replicate()), 100)
  }

  /** The member that leads in the highest term. */
  leader(database = 0): Member {
    const leaders = this.databases[database]?.filter(({ raft }) => raft.role === 'leader' && raft.isUp) ?? []
    return leaders.sort((a, b) => b.raft.term - a.raft.term)[0] as Member
  }

  followers(database = 0) {
    return this.databases[database]?.filter((member) => member !== this.leader(database)) as [Member, Member]
  }

  total(what: 'polls' | 'elections') {
    return this.databases.flat().reduce((sum, { raft }) => sum + raft[what], 0)
  }
}

export class ModelNode {
  elections!: Elections
  isUp = false
  /** Its connections stay open, but no packet passes. */
  isSilent = false
  hasOperations = false
  hasJob = false
  isDraining = false
  quietAfterMs = 0
  readonly peerId: string
  readonly #network: ModelNetwork
  #end = new AbortController()

  constructor(peerId: string, network: ModelNetwork) {
    this.peerId = peerId
    this.#network = network
  }

  get members() {
    return this.#network.databases.flat().filter(({ node }) => node === this)
  }

  start() {
    const [network, { peerId }] = [this.#network, this]
    this.#end = new AbortController()
    const { signal } = this.#end
    this.isUp = true
    this.elections = new Elections(
      { peerId, periodMs: PERIOD_MS, quiet: true, followLoadAfterMs: network.followLoadAfterMs },
      {
        logger: silentLogger,
        nodeOf: (raftId) => raftId,
        fallsAsleep: () => false,
        connectedPeers: () => network.nodes.filter((node) => node.isUp && node !== this).map((node) => node.peerId),
        send: (to, payload) => {
          const other = network.nodes.find((node) => node.peerId === to) as ModelNode
          network.sentBytes += payload.length
          if (!this.isSilent && !other.isSilent && !network.isLost(this, other))
            setTimeout(() => other.elections.receive({ from: peerId, payload }), 3)
        },
        isDraining: (other) => network.nodes.some((node) => node.peerId === other && node.isDraining),
        hasJob: () => this.hasJob,
        hasOperations: () => this.hasOperations,
        whenQuiet: async (_name, work) => {
          if (this.quietAfterMs > 0) await new Promise((resolve) => setTimeout(resolve, this.quietAfterMs))
          if (this.hasOperations) throw new Error('busy')
          await work()
        },
      },
    )
    for (const [at, member] of this.members.entries()) {
      const { raft } = member
      member.watched = this.elections.watch(
        {
          ...{ name: `app_${at}`, key: `${at.toString(16)}.0`, startsWith: [], client: raft.client, port: raft.port },
          state: () => ({ phase: 'ready', answered: true, launches: raft.launches, pid: raft.isUp ? 1 : undefined }),
          signal: (name) => Object.assign(raft, { isPaused: name === 'SIGSTOP' }),
        },
        signal,
      )
      member.watched.onProcessChanged()
    }
  }

  /** Its replicas run on. */
  kill() {
    this.isUp = false
    this.#end.abort()
    this.elections.close()
  }
}

/** jest's asynchronous way waits a real millisecond for each timer. */
export const pass = async (periods: number, stepMs = 10) => {
  for (let ms = 0; ms < periods * PERIOD_MS; ms += stepMs) {
    jest.advanceTimersByTime(stepMs)
    await new Promise((resolve) => realImmediate(resolve))
  }
}

/** @returns `applied`, or the code of the error */
export const write = ({ watched }: Member): Promise<string> =>
  watched.client.execute([]).then(
    () => 'applied',
    ({ code }) => code,
  )

export const crash = ({ raft, watched }: Member) => {
  raft.isUp = false
  watched.onProcessChanged()
}

export const restart = ({ raft, watched }: Member) => {
  raft.restart()
  watched.onProcessChanged()
}
