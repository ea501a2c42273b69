import { splitInternalName } from '@dbcluster/protocol'

/** How many concurrent restores a node allows for one app. */
const PER_APP = 4

interface App {
  readonly waiting: Set<string>
  running: number
}

/** Decides which database of a network is restored next. It works with full names, such as `myapp_users`. */
export class RestoreQueue {
  readonly #apps = new Map<string, App>()
  readonly #preferred = new Map<string, App>()

  constructor(names: Iterable<string>) {
    for (const name of names) this.#appOf(name).waiting.add(name)
  }

  /** Gives these databases priority. Databases that got priority in an earlier call stay ahead of them. */
  prefer(names: Iterable<string>): void {
    for (const name of names) {
      const app = this.#appOf(name)
      if (app.waiting.has(name)) this.#preferred.set(name, app)
    }
  }

  /** Takes the next database whose app is below its limit of concurrent restores. Returns undefined if no restore can start now. */
  take(): string | undefined {
    for (const [name, app] of this.#preferred) if (app.running < PER_APP) return this.#begin(name, app)
    for (const app of this.#apps.values()) {
      const [name] = app.waiting
      if (name !== undefined && app.running < PER_APP) return this.#begin(name, app)
    }
    return undefined
  }

  /** Records that a restore has ended, so that the database's app can start another one. `name` must have been returned by {@link take}. */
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
