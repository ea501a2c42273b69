import { LruMap } from '@dbcluster/base/portable'
import { type NetworkEvent, splitInternalName } from '@dbcluster/protocol'
import type { View } from '../view.js'
import type { NodeNames } from './situation.js'

/** Events of one answer. As many are kept for each app, and for the nodes; the oldest is dropped. */
export const EVENTS_MAX = 50
/** Slots of an answer that the nodes' events get first. */
const NODE_PLACES = 15
/** Apps whose events are kept. The app that has been quiet for longest is dropped. */
export const EVENT_APPS_MAX = 1_000

/** Something that has just happened. */
export interface Happening {
  readonly kind: NetworkEvent['kind']
  /** Full name of the database. Absent: it happened to a node. */
  readonly name?: string
  readonly node?: string
  /** Called when the event is read, because the name of a new node arrives after its admission. */
  readonly text: (label: NodeNames['label']) => string
}

interface Entry extends Happening {
  readonly atMs: number
  readonly order: number
}

/** Recent events. Each app has its own list, so a busy app displaces nothing of the others. */
export class EventLog {
  readonly #ofNodes: Entry[] = []
  /** The app with the newest event is the first. Each list has its newest event first. */
  readonly #ofApps = new LruMap<Entry[]>(EVENT_APPS_MAX)
  #count = 0

  add(happening: Happening, atMs: number): void {
    const list = happening.name === undefined ? this.#ofNodes : this.#listOf(splitInternalName(happening.name).app)
    this.#count += 1
    if (list.unshift({ atMs, order: this.#count, ...happening }) > EVENTS_MAX) list.pop()
  }

  /** The newest first. If there are too many, the apps get equal shares. */
  recent(view: View, { label }: NodeNames): readonly NetworkEvent[] {
    const ofApps =
      view.app === undefined ? [...this.#ofApps.values()].slice(0, EVENTS_MAX) : [this.#ofApps.peek(view.app) ?? []]
    const lists = [...ofApps.map((list) => visibleIn(list, view)), this.#ofNodes.slice(NODE_PLACES)]
    const chosen = this.#ofNodes.slice(0, NODE_PLACES)
    for (let rank = 0; rank < EVENTS_MAX && chosen.length < EVENTS_MAX; rank += 1)
      chosen.push(...lists.flatMap((list) => list[rank] ?? []))
    return chosen
      .slice(0, EVENTS_MAX)
      .sort((a, b) => b.order - a.order)
      .map(({ atMs, kind, text, name, node }) => ({
        at: new Date(atMs).toISOString(),
        kind,
        text: text(label),
        ...(name === undefined ? {} : splitInternalName(name)),
        ...(node === undefined ? {} : { node }),
      }))
  }

  #listOf(app: string): Entry[] {
    const list = this.#ofApps.get(app) ?? []
    this.#ofApps.set(app, list)
    return list
  }
}

/** @param list the newest event first */
const visibleIn = (list: readonly Entry[], view: View): readonly Entry[] => {
  const earlier = new Set<string>()
  return list.filter(({ name = '', kind }) => {
    if (kind === 'deleted' && view.seesOnlyPresent(name)) earlier.add(name)
    return view.sees(name) && !earlier.has(name)
  })
}
