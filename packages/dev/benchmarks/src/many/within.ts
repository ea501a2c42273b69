/** Longer than every timeout of a node, so that the node's own error comes first. */
export const STALL_MS = 120_000

/** Stops waiting for work that hangs. The work itself goes on. @throws Error after the limit */
export const within = <T>(what: string, work: Promise<T>, limitMs = STALL_MS): Promise<T> =>
  new Promise((resolve, reject) => {
    const timer = setTimeout(() => reject(new Error(`not within ${limitMs} ms: ${what}`)), limitMs)
    work.finally(() => clearTimeout(timer)).then(resolve, reject)
  })
