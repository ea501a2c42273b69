/** So many requests run at the same time at most. */
const REQUESTS_MAX = 32
/** No further request begins while the results that wait have so many bytes. */
const BYTES_MAX = 32 * 1024 * 1024

/**
 * Runs a request for each item, many at once, and yields the results in the order of the items. One request to a far store takes longer
 * than the use of its result. The number of requests grows with each result, because many callers need only the first ones.
 * A request that fails throws when its result is next.
 */
export async function* fetchAhead<T, R>(
  items: Iterable<T> | AsyncIterable<T>,
  fetch: (item: T) => Promise<R>,
  bytesOf: (item: T) => number = () => 0,
): AsyncGenerator<R> {
  const queue: { readonly result: Promise<R>; readonly bytes: number }[] = []
  let [window, queuedBytes] = [2, 0]
  for await (const item of items) {
    const request = { result: fetch(item), bytes: bytesOf(item) }
    request.result.catch(() => undefined)
    queue.push(request)
    queuedBytes += request.bytes
    while (queue.length >= window || queuedBytes >= BYTES_MAX) {
      const [next = request] = queue.splice(0, 1)
      queuedBytes -= next.bytes
      window = Math.min(window + 1, REQUESTS_MAX)
      yield await next.result
    }
  }
  for (const { result } of queue) yield await result
}

/** The same for requests whose results nobody needs. */
export const runAhead = async <T>(items: Iterable<T>, run: (item: T) => Promise<unknown>): Promise<void> => {
  for await (const _ of fetchAhead(items, run));
}
