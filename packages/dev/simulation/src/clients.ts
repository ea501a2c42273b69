import type { CallerRequest, CallerResult, CoordinatorEvent } from '@dbcluster/coordinator'
import type { Write } from './model/raft/entry.js'
import type { SimNode } from './sim-node.js'
import type { World } from './world.js'

/** One request of an application. The application may have to ask several times. */
export interface ClientRequest {
  readonly kind: 'ensure' | 'delete' | 'seed'
  readonly name: string
  /** What the file holds that the database is to begin from, created for each request. */
  readonly content?: () => readonly Write[]
  /** Ends with the first success, or when nobody retries any more. */
  done: boolean
  asks: number
  result: CallerResult | undefined
  /** When it was done, virtual milliseconds. */
  doneMs: number | undefined
}

/** The id of all cancellations. Their answers say nothing. */
const CANCEL = 'cancel'

interface OpenAsk {
  readonly request: ClientRequest
  readonly node: SimNode
  readonly askedMs: number
}

/** Applications: they ask some node, and ask again elsewhere after an error or when the node died. */
export class Clients {
  /** While set, the applications retry failed requests. */
  patient = true
  /** Whether the applications want their new empty databases awake. */
  wakes = true
  readonly requests: ClientRequest[] = []
  readonly #world: World
  readonly #open = new Map<string, OpenAsk>()
  /** The file of each ask that was cancelled. */
  readonly #cancelled = new Map<string, string>()
  #count = 0

  constructor(world: World) {
    this.#world = world
    world.monitor.onAnswer = (_node, { askId, result }) => this.#answered(askId, result)
    world.monitor.onCrash = (node) => this.#nodeDied(node)
  }

  ensure(name: string, via?: SimNode): ClientRequest {
    return this.#request({ kind: 'ensure', name }, via)
  }

  delete(name: string, via?: SimNode): ClientRequest {
    this.#world.monitor.outcomes.deleteAsked(name)
    return this.#request({ kind: 'delete', name }, via)
  }

  /** Makes the database from a file that some node has. */
  seed(name: string, content: () => readonly Write[]): ClientRequest {
    return this.#request({ kind: 'seed', name, content })
  }

  get allDone(): boolean {
    return this.requests.every((request) => request.done)
  }

  /** Asks that a node which works has not answered, by age. */
  openAsks(): { readonly request: ClientRequest; readonly node: SimNode; readonly ageMs: number }[] {
    const { nowMs } = this.#world
    return [...this.#open.values()].map(({ request, node, askedMs }) => ({ request, node, ageMs: nowMs - askedMs }))
  }

  #request(about: Pick<ClientRequest, 'kind' | 'name' | 'content'>, via?: SimNode): ClientRequest {
    const request: ClientRequest = { ...about, done: false, asks: 0, result: undefined, doneMs: undefined }
    if (!this.#world.plan.admits('request')) return { ...request, done: true }
    this.requests.push(request)
    this.#ask(request, via)
    return request
  }

  #ask(request: ClientRequest, via?: SimNode): void {
    const candidates = this.#world.nodes.filter((node) => node.alive)
    const node = via?.alive ? via : candidates.length > 0 ? this.#world.random.pick(candidates) : undefined
    if (node === undefined) return this.#again(request)
    this.#count += 1
    request.asks += 1
    const askId = `${request.kind}-${this.#count}`
    this.#open.set(askId, { request, node, askedMs: this.#world.nowMs })
    node.dispatch(this.#eventFor(request, askId, node))
  }

  #eventFor({ kind, name, content }: ClientRequest, askId: string, { machine }: SimNode): CoordinatorEvent {
    if (kind === 'ensure') return { type: 'asked', askId, request: { kind: 'ensure', name, wake: this.wakes } }
    if (kind === 'delete') return { type: 'asked', askId, request: { kind: 'delete', name } }
    const seed = this.#world.random.hex(16)
    const writes = content?.() ?? []
    this.#world.seeds.set(seed, writes)
    machine.seeds.set(seed, writes)
    if (this.#world.random.chance(0.2)) this.#cancelSoon(askId, { kind: 'cancelSeed', name, seed })
    const { random } = this.#world
    const bytes = random.integer(0, random.pick([100_000, 100_000_000]))
    return { type: 'asked', askId, request: { kind: 'seed', name, seed, bytes, wake: random.chance(0.5) } }
  }

  /** A user presses Ctrl-C at some moment of a creation from a file, and then tries again. */
  #cancelSoon(askId: string, request: CallerRequest<'cancelSeed'>): void {
    this.#cancelled.set(askId, request.seed)
    this.#world.schedule.after(this.#world.random.between(0, 1_000), () =>
      this.#open.get(askId)?.node.dispatch({ type: 'asked', askId: CANCEL, request }),
    )
  }

  #answered(askId: string, result: CallerResult): void {
    if (askId === CANCEL) return
    const open = this.#open.get(askId)
    if (open === undefined) return this.#world.monitor.fail('one answer', `${askId} was answered twice`)
    this.#open.delete(askId)
    const { request } = open
    request.result = result
    if (!result.ok && result.error.code === 'CANCELLED')
      this.#world.monitor.outcomes.seedEnded(this.#cancelled.get(askId) ?? askId, 'cancelled')
    const over = result.ok || (request.kind === 'delete' && result.error.code === 'DATABASE_NOT_FOUND')
    if (over) this.#finish(request)
    else this.#again(request)
  }

  #nodeDied(node: SimNode): void {
    for (const [askId, open] of [...this.#open]) {
      if (open.node !== node) continue
      this.#open.delete(askId)
      this.#again(open.request)
    }
  }

  #again(request: ClientRequest): void {
    if (!this.patient) return this.#finish(request)
    this.#world.schedule.after(this.#world.random.between(100, 1_500), () => {
      if (this.patient) this.#ask(request)
      else this.#finish(request)
    })
  }

  #finish(request: ClientRequest): void {
    request.done = true
    request.doneMs = this.#world.nowMs
  }
}
