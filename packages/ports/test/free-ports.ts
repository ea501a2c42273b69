import { createServer } from 'node:net'

/**
 * The share of this process, as in the testkit's `findPortRanges`. It lies below the ports that the system gives out by itself:
 * another process could take one of those while a test has stopped its rqlited.
 */
const [LANE = 0, LANES = 1] = process.env.DBCLUSTER_TEST_LANE?.split('/').map(Number) ?? []
const PORTS = Math.floor(22_000 / LANES)
const FIRST_PORT = 10_000 + LANE * PORTS

/** Ports follow each other, so that this process does not get the port of a stopped rqlited either. */
let turn = Math.floor(Math.random() * PORTS)

/** Different ports that are free on the loopback address now. @throws Error when the share has too few */
export const freePorts = async (count: number): Promise<readonly number[]> => {
  const ports: number[] = []
  for (let tries = 0; ports.length < count; tries += 1) {
    if (tries === PORTS) throw new Error(`found ${ports.length} of ${count} free ports from ${FIRST_PORT} on`)
    const port = FIRST_PORT + (turn++ % PORTS)
    if (await isFree(port)) ports.push(port)
  }
  return ports
}

const isFree = (port: number): Promise<boolean> =>
  new Promise((resolve) => {
    const server = createServer().once('error', () => resolve(false))
    server.listen(port, '127.0.0.1', () => server.close(() => resolve(true)))
  })
