import { createServer, type Server } from 'node:net'

/** Below the ports that systems give to outgoing connections (Linux: 32768 and up), above those that `fetch` refuses (up to 10080). */
const ALL_PORTS = { first: 10_100, count: 22_000 }

/** A port that is free now may belong to a stopped node of another test. So the test runner gives each process a share, such as `2/8`. */
const [LANE = 0, LANES = 1] = process.env.DBCLUSTER_TEST_LANE?.split('/').map(Number) ?? []
const PORTS = Math.floor(ALL_PORTS.count / LANES)
const FIRST_PORT = ALL_PORTS.first + LANE * PORTS
const LAST_PORT = FIRST_PORT + PORTS - 1

/** Ranges follow each other, so that the clusters of one test do not overlap either. */
let nextPort = FIRST_PORT + Math.floor(Math.random() * PORTS)

/** A run of ports, both ends included. */
export interface PortRange {
  readonly start: number
  readonly end: number
}

/**
 * Finds `count` ranges of `size` ports each that lie apart and are free on the loopback address now.
 * @throws Error when the machine has no such room
 */
export const findPortRanges = async (count: number, size: number): Promise<readonly PortRange[]> => {
  const ranges: PortRange[] = []
  for (let attempt = 0; attempt < PORTS / size && ranges.length < count; attempt += 1) {
    const start = nextPort + size - 1 > LAST_PORT ? FIRST_PORT : nextPort
    nextPort = start + size
    const range = { start, end: start + size - 1 }
    const apart = ranges.every((other) => range.end < other.start || range.start > other.end)
    if (apart && (await allFree(range))) ranges.push(range)
  }
  if (ranges.length === count) return ranges
  throw new Error(
    `found ${ranges.length} of ${count} ranges of ${size} free ports between ${FIRST_PORT} and ${LAST_PORT}`,
  )
}

const allFree = async ({ start, end }: PortRange): Promise<boolean> => {
  const servers = await Promise.all(Array.from({ length: end - start + 1 }, (_, at) => listen(start + at)))
  const taken = servers.filter((server) => server !== undefined)
  await Promise.all(taken.map((server) => new Promise((resolve) => server.close(resolve))))
  return taken.length === servers.length
}

const listen = (port: number): Promise<Server | undefined> =>
  new Promise((resolve) => {
    const server = createServer()
    server.once('error', () => resolve(undefined))
    server.listen(port, '127.0.0.1', () => resolve(server))
  })
