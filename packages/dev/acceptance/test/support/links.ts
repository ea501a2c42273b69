import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { setTimeout as pause } from 'node:timers/promises'
import type { TestClusterInit } from '@dbcluster/testkit'

const PRELOAD = new URL('./redirect-dials.mjs', import.meta.url)

/** Proxies on loopback for all libp2p connections between the nodes of a test cluster. Raft does not pass them. */
export interface Links {
  /** Makes each node dial through the proxies. A node has no setting for that. */
  readonly launcher: NonNullable<TestClusterInit['launcher']>
  /** Delays all bytes from one node to another. @throws Error if the two are not connected through a proxy */
  delay(from: number, to: number, ms: number): Promise<void>
  /** Holds the same bytes back, and then drops them with their connections. @throws Error as {@link delay} */
  lose(from: number, to: number, ms: number): Promise<void>
  close(): void
}

/** One direction of one connection. */
interface Flow {
  readonly from: number
  readonly to: number
  readonly source: Socket
}

/** Starts one proxy for each node that dials and each node that it dials. */
export const startLinks = async (nodes: number): Promise<Links> => {
  const flows = new Set<Flow>()
  let libp2pPorts: readonly number[] = []
  const forward = (flow: Flow, sink: Socket): void => {
    flows.add(flow)
    flow.source.on('data', (bytes) => sink.write(bytes))
    flow.source.on('error', () => undefined) // 'close' follows
    flow.source.on('close', () => {
      flows.delete(flow)
      sink.destroy()
    })
  }
  const startProxy = async (from: number, to: number) => {
    const server = createServer({ noDelay: true }, (dialer) => {
      const listener = connect({ host: '127.0.0.1', port: libp2pPorts[to] ?? 0, noDelay: true })
      forward({ from, to, source: dialer }, listener)
      forward({ from: to, to: from, source: listener }, dialer)
    })
    await once(server.listen(0, '127.0.0.1'), 'listening')
    return { from, to, server, port: (server.address() as AddressInfo).port }
  }
  const indexes = Array.from({ length: nodes }, (_, index) => index)
  const proxies = await Promise.all(
    indexes.flatMap((from) => indexes.filter((to) => to !== from).map((to) => startProxy(from, to))),
  )
  const hold = async (from: number, to: number, ms: number): Promise<readonly Socket[]> => {
    const held = [...flows].filter((flow) => flow.from === from && flow.to === to).map(({ source }) => source.pause())
    if (held.length === 0) throw new Error(`no connection between the nodes ${from} and ${to} passes a proxy`)
    await pause(ms)
    return held
  }
  return {
    launcher: (index, ports) => {
      libp2pPorts = ports
      const own = proxies.filter(({ from }) => from === index).map(({ to, port }) => [ports[to], port])
      const variables = {
        NODE_OPTIONS: `--import=${PRELOAD}`,
        DBCLUSTER_TEST_PROXIES: JSON.stringify(Object.fromEntries(own)),
      }
      return ['env', ...Object.entries(variables).map(([name, value]) => `${name}=${value}`)]
    },
    delay: async (from, to, ms) => {
      for (const socket of await hold(from, to, ms)) socket.resume()
    },
    lose: async (from, to, ms) => {
      for (const socket of await hold(from, to, ms)) socket.destroy()
    },
    close: () => {
      for (const { server } of proxies) server.close()
      for (const { source } of flows) source.destroy()
    },
  }
}
