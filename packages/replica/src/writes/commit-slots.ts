/** A slower commit goes on without a slot. It waits for a disk or another machine, and uses no processor meanwhile. */
export const SLOT_MS = 50
/** The longest wait for a slot. Then the commit starts without one, so no number of other databases can delay it further. */
export const WAIT_MAX_MS = 250

/**
 * Limits the group commits that a busy machine runs at once. More commits would only wait for a processor, and no further write could
 * join them there. A group that waits here grows instead, and a Raft entry costs far more than a further statement in it.
 */
export class CommitSlots {
  readonly #isMachineBusy: () => boolean
  /** Each function starts a waiting commit. The oldest is the first. */
  readonly #waiting = new Set<() => void>()
  #freeSlots: number

  constructor(slots: number, isMachineBusy: () => boolean) {
    this.#freeSlots = slots
    this.#isMachineBusy = isMachineBusy
  }

  /** Runs a commit, at once if the machine has spare time. */
  async run<T>(commit: () => Promise<T>): Promise<T> {
    let hasSlot = this.#isMachineBusy() && (await this.#takeSlot())
    if (!hasSlot) return commit()
    const release = (): void => {
      clearTimeout(timer)
      if (hasSlot) this.#passSlotOn()
      hasSlot = false
    }
    const timer = setTimeout(release, SLOT_MS)
    return commit().finally(release)
  }

  /** @returns false after {@link WAIT_MAX_MS} */
  async #takeSlot(): Promise<boolean> {
    if (this.#freeSlots > 0) {
      this.#freeSlots -= 1
      return true
    }
    return new Promise((resolve) => {
      const start = (hasSlot = true): void => {
        clearTimeout(timer)
        this.#waiting.delete(start)
        resolve(hasSlot)
      }
      const timer = setTimeout(() => start(false), WAIT_MAX_MS)
      this.#waiting.add(start)
    })
  }

  #passSlotOn(): void {
    const [next] = this.#waiting
    if (next === undefined) this.#freeSlots += 1
    else next()
  }
}
