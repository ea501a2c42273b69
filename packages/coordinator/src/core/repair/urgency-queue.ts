/** A priority queue of names: the lowest urgency number comes first, then the earliest arrival. It assumes few distinct urgencies. */
export class UrgencyQueue {
  readonly #urgencies = new Map<string, number>()
  readonly #names = new Map<number, Set<string>>()

  get first(): string | undefined {
    const [name] = this.#names.get(Math.min(...this.#names.keys())) ?? []
    return name
  }

  /** Adds a name or changes its urgency. An `urgency` of undefined removes the name. If the urgency is unchanged, the name keeps its position. */
  set(name: string, urgency: number | undefined): void {
    const before = this.#urgencies.get(name)
    if (before === urgency) return
    if (before !== undefined) {
      this.#urgencies.delete(name)
      this.#names.get(before)?.delete(name)
      if (this.#names.get(before)?.size === 0) this.#names.delete(before)
    }
    if (urgency === undefined) return
    this.#urgencies.set(name, urgency)
    this.#names.set(urgency, (this.#names.get(urgency) ?? new Set<string>()).add(name))
  }
}
