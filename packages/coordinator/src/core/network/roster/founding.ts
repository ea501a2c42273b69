import { compareText, type NodeMessageOf, OLDEST_LEVEL, type Roster, type RosterMember } from '@dbcluster/protocol'
import { type CoreContext, Part } from '../../context.js'
import type { AdmissionWait } from './admission-wait.js'

/** What a founder has last reported. */
type Report = NodeMessageOf<'NODE_FOUNDING'>

/**
 * Founds one network among nodes with equal configurations. `config.founders` has their names. DESIGN.md proves that at most one network
 * opens while one founder keeps its store.
 *
 * 1. The first founder drafts the roster, after all founders have reported that they have none.
 * 2. Each founder stores the first draft that it gets, and never takes another.
 * 3. The draft becomes the roster when a founder of each name has reported it. Until then the nodes have no network.
 */
export class Founding extends Part {
  #draft: Roster | undefined
  /** The last report of each other founder, by its name. */
  readonly #reports = new Map<string, Report>()
  /** Connected peers whose names a later peer has taken. A dead node's draft may still be on its way, and would split the founders. */
  readonly #superseded = new Set<string>()
  #takesPart = false
  #reportAtMs = 0
  readonly #open: (roster: Roster) => void

  constructor(context: CoreContext, draft: Roster | undefined, open: (roster: Roster) => void) {
    super(context)
    this.#draft = draft
    this.#open = open
  }

  /** The network that this node has bound itself to, also before it opens. */
  get networkId(): string | undefined {
    return this.#draft?.networkId
  }

  /** What the founding waits for. Undefined if this node is no founder, or has a network. */
  get wait(): AdmissionWait | undefined {
    if (!this.#isRunning) return undefined
    const [disagreeing] = [...this.#reports].filter(([, report]) => !this.#hasSameFounders(report))
    if (disagreeing !== undefined)
      return {
        reason: `${disagreeing[0]} has other founders: ${disagreeing[1].founders.join(', ')}`,
        advice: 'give all nodes the same discovery.founders, in the same order',
      }
    const { networkId } = this
    const rivals = [...this.#reports].filter(([, { draft }]) => draft && networkId && draft.networkId !== networkId)
    if (rivals.length > 0)
      return {
        reason: `this node and ${rivals.map(([name]) => name).join(', ')} have begun different networks, because several data directories were emptied during the first start`,
        advice: 'neither network has served. Stop all founders, empty their data directories, and start them again',
      }
    const silent = this.#others.filter((name) => !this.#reports.has(name))
    if (silent.length === 0) return { reason: 'the founders have not agreed yet', advice: 'wait some seconds' }
    return {
      reason: `a new network needs all its founders, and this node has not heard from ${silent.join(', ')}`,
      advice:
        'start them, and check that their names resolve, and that they have the same secret and node.name as listed',
    }
  }

  /** Takes part in the founding, if this node's name is among the founders. */
  start(): void {
    this.#takesPart = this.context.founders.includes(this.#name)
  }

  onReport(from: string, report: Report): void {
    const name = this.context.table.node(from)?.info.value.name ?? ''
    const isCurrent = report.member.peerId === from && this.context.connected.has(from) && !this.#superseded.has(from)
    if (!this.#isRunning || !isCurrent || !this.#others.includes(name)) return
    const earlier = this.#reports.get(name)?.member.peerId
    this.#reports.set(name, report)
    if (earlier !== from) this.#reportAtMs = 0
    if (earlier !== from && earlier !== undefined) this.#superseded.add(earlier)
    if (this.#draft === undefined && report.draft && this.#hasSameFounders(report)) this.#store(report.draft)
  }

  onDisconnected(peerId: string): void {
    this.#superseded.delete(peerId)
    for (const [name, { member }] of this.#reports) if (member.peerId === peerId) this.#reports.delete(name)
  }

  tick(): void {
    if (!this.#isRunning) return
    const { self, config, nowMs } = this.context
    const reports = this.#others.flatMap((name) => this.#reports.get(name) ?? [])
    const isComplete = reports.length === this.#others.length && reports.every((one) => this.#hasSameFounders(one))
    const awaitsUs = ({ draft, first }: Report): boolean =>
      draft === undefined && first?.incarnation === self.incarnation
    if (isComplete && this.#draft === undefined && this.#first === self && reports.every(awaitsUs)) {
      const members = [self, ...reports.map(({ member }) => member)].sort((a, b) => compareText(a.peerId, b.peerId))
      this.#store({ networkId: this.context.freshId(), epoch: 1, members })
    }
    const draft = this.#draft
    if (isComplete && draft !== undefined && reports.every((one) => one.draft?.networkId === draft.networkId)) {
      this.context.log('info', 'Founded a network', { network_id: draft.networkId })
      return this.#open(draft)
    }
    if (!this.context.isDue(this.#reportAtMs)) return
    this.#reportAtMs = nowMs + config.retryMs
    this.#report()
  }

  get #isRunning(): boolean {
    return this.#takesPart && this.context.roster === undefined
  }

  get #name(): string {
    return this.context.info?.name ?? ''
  }

  /** The names of the other founders. */
  get #others(): readonly string[] {
    return this.context.founders.filter((name) => name !== this.#name)
  }

  /** The node that has the name of the first founder now, as far as this node knows. */
  get #first(): RosterMember | undefined {
    const [name = ''] = this.context.founders
    return name === this.#name ? this.context.self : this.#reports.get(name)?.member
  }

  #hasSameFounders({ founders }: Report): boolean {
    return founders.join() === this.context.founders.join()
  }

  #store(draft: Roster): void {
    this.#draft = draft
    this.context.persist('draft', draft)
    this.#reportAtMs = 0
  }

  #report(): void {
    const { self, founders, announcedLevels } = this.context
    const [draft, first] = [this.#draft, this.#first]
    const report = { member: self, founders: [...founders], ...(first && { first }), ...(draft && { draft }) }
    for (const [peerId, level] of [...announcedLevels].sort())
      if (level >= OLDEST_LEVEL) this.context.send(peerId, { type: 'NODE_FOUNDING', ...report })
  }
}
