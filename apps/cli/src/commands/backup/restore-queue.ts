import { splitInternalName } from '@dbcluster/protocol'

/** How many concurrent restores a node allows for one app. */
const PER_APP = 4

interface App {
  readonly waiting: Set<string>
  running: number
}

/** The order in which the databases of a network are restored, by their full names. */
export class RestoreQueue {
  readonly #apps = new Map<string, App>()
  readonly #preferred = new Map<string, App>()

  constructor(names: Iterable<string>) {
    for (const name of names) this.#appOf(name).waiting.add(name)
  }

  /** Moves names ahead of all that were not preferred before. */
  prefer(names: Iterable<string>): void {
    for (const name of names) {
      const app = this.#appOf(name)
      if (app.waiting.has(name)) this.#preferred.set(name, app)
    }
  }

  /** The next name whose app is below its limit of restores; undefined if there is none now. */
  take(): string | undefined {
    for (const [name, app] of this.#preferred) if (app.running < PER_APP) return this.#begin(name, app)
    for (const app of this.#apps.values()) {
      const [name] = app.waiting
      if (name !== undefined && app.running < PER_APP) return this.#begin(name, app)
    }
    return undefined
  }

  /** The restore of a name from {@link take} has ended. */
  end(name: string): void {
    this.#appOf(name).running -= 1
  }

  #begin(name: string, app: App): string {
    this.#preferred.delete(name)
    app.waiting.delete(name)
    app.running += 1
    return name
  }

  #appOf(name: string): App {
    const { app } = splitInternalName(name)
    const known = this.#apps.get(app) ?? { waiting: new Set<string>(), running: 0 }
    this.#apps.set(app, known)
    return known
  }
}
