import { splitInternalName } from '@dbcluster/protocol'

/** A request for a missing database that waits for its turn. */
export interface QueuedCreation {
  readonly askId: string
  readonly name: string
  readonly wake: boolean
  readonly sinceMs: number
}

/** The creations that have not begun. Apps take turns, so the burst of one app does not delay the others (I10). */
export class CreationQueue {
  /** In the order of their next turns. */
  readonly #apps = new Map<string, QueuedCreation[]>()

  /** How many requests wait in the app of this database. */
  lengthFor(name: string): number {
    return this.#apps.get(splitInternalName(name).app)?.length ?? 0
  }

  add(request: QueuedCreation): void {
    const { app } = splitInternalName(request.name)
    const queue = this.#apps.get(app) ?? []
    queue.push(request)
    this.#apps.set(app, queue)
  }

  take(): QueuedCreation | undefined {
    const [first] = this.#apps
    if (first === undefined) return undefined
    const [app, queue] = first
    this.#apps.delete(app)
    if (queue.length > 1) this.#apps.set(app, queue)
    return queue.shift()
  }
}
