/** When {@link inOrder} begins no further work. */
export interface Budget {
  /** The most items in progress at a time. */
  readonly lanes: number
  readonly ms: number
  readonly bytes: number
}

/** A node has at least this many reader processes for an app. */
const FIRST_LANES = 2
/** An item that ends within this time opens another lane. */
const QUICK_MS = 50

/**
 * Works on the first items of a list until the budget is used up. It always begins the first item.
 * Only quick items run many at a time. Slow reads would spend their time limit waiting for each other.
 * @param work must not throw. It returns the size of its result in bytes. With `mayWait`, earlier items may take up its time
 * @returns how many items are done
 */
export const inOrder = async <T>(
  items: readonly T[],
  budget: Budget,
  work: (item: T, mayWait: boolean) => Promise<number>,
): Promise<number> => {
  const endMs = performance.now() + budget.ms
  const lanes: Promise<void>[] = []
  let [begun, running, bytes] = [0, 0, 0]
  const mayBegin = (): boolean => begun === 0 || (bytes < budget.bytes && performance.now() < endMs)
  const lane = async (): Promise<void> => {
    while (begun < items.length && mayBegin()) {
      const beganMs = performance.now()
      const size = await work(items[begun++] as T, ++running > FIRST_LANES)
      running -= 1
      bytes += size
      if (lanes.length < budget.lanes && performance.now() - beganMs < QUICK_MS) lanes.push(lane())
    }
  }
  while (lanes.length < Math.min(FIRST_LANES, budget.lanes)) lanes.push(lane())
  // The loop also meets the lanes that open meanwhile.
  for (const opened of lanes) await opened
  return begun
}
