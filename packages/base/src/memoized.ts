/** Computes something once for each object. A result lives as long as its key, and a failure is not kept. */
export const memoized = <Key extends object, Value extends NonNullable<unknown> | null>(
  compute: (key: Key) => Value,
): ((key: Key) => Value) => {
  const known = new WeakMap<Key, Value>()
  return (key) => {
    let value = known.get(key)
    if (value === undefined) {
      value = compute(key)
      known.set(key, value)
    }
    return value
  }
}
