import { open } from 'node:fs/promises'
import { isIPv4 } from 'node:net'
import { endianness } from 'node:os'

const LISTEN = '0A'

/**
 * Reads on which TCP ports programs listen (proc_net(5)). It binds none, so it cannot take a port from a process that is starting.
 * @returns the ports that are taken on a host: none without /proc, and those of all addresses unless the host is an IPv4 address
 */
export const listeningPorts = async (): Promise<(host: string) => readonly number[]> => {
  const listeners = [...(await listenersIn('/proc/net/tcp')), ...(await listenersIn('/proc/net/tcp6'))]
  return (host) => {
    const own = isIPv4(host) ? hexOf(host) : undefined
    const collides = (address: string): boolean => own === undefined || address === own || /^0+$/.test(address)
    return listeners.filter(({ address }) => collides(address)).map(({ port }) => port)
  }
}

const hexOf = (host: string): string => {
  const bytes = Buffer.from(host.split('.').map(Number))
  return (endianness() === 'LE' ? bytes.reverse() : bytes).toString('hex').toUpperCase()
}

const listenersIn = async (path: string): Promise<readonly { address: string; port: number }[]> => {
  const file = await open(path).catch(() => undefined)
  if (file === undefined) return []
  const listeners = []
  try {
    for await (const line of file.readLines({ highWaterMark: 4096 })) {
      const [, address, port = '', state] = /^\s*\d+: (\w+):(\w+) \S+ (\w+)/.exec(line) ?? []
      if (address === undefined) continue
      // The kernel lists listeners first. The connections behind them can be many thousands.
      if (state !== LISTEN) break
      listeners.push({ address, port: Number.parseInt(port, 16) })
    }
  } finally {
    await file.close()
  }
  return listeners
}
