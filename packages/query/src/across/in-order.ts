/** When {@link inOrder} begins no further work. */
export interface Budget {
  /** Items in progress at a time. */
  readonly lanes: number
  readonly ms: number
  readonly bytes: number
}

/**
 * Works on the first items of a list, several at a time, until the budget is used up. It always begins the first item.
 * @param work must not throw. It returns the size of its result in bytes
 * @returns how many items are done
 */
export const inOrder = async <T>(
  items: readonly T[],
  budget: Budget,
  work: (item: T) => Promise<number>,
): Promise<number> => {
  const endMs = performance.now() + budget.ms
  let [begun, bytes] = [0, 0]
  const mayBegin = (): boolean => begun === 0 || (bytes < budget.bytes && performance.now() < endMs)
  const lane = async (): Promise<void> => {
    while (begun < items.length && mayBegin()) {
      const size = await work(items[begun++] as T)
      bytes += size
    }
  }
  await Promise.all(Array.from({ length: budget.lanes }, lane))
  return begun
}
