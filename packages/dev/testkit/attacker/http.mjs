/** Only ends a hang. A key that may read starts several exports at once, and those are slow on a busy machine. */
const LIMIT_MS = 120_000

/** One HTTP request; `status` and the number of bytes of the answer. */
export const http = async ({ url, method = 'GET', headers = {}, body }) => {
  const response = await fetch(url, {
    method,
    headers,
    redirect: 'manual',
    signal: AbortSignal.timeout(LIMIT_MS),
    ...(body === undefined ? {} : { body }),
  })
  const { byteLength } = await response.arrayBuffer()
  return { outcome: 'answered', status: response.status, received: byteLength }
}
