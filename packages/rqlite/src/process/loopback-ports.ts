import { once } from 'node:events'
import { type AddressInfo, createServer } from 'node:net'

/** Two ports of loopback that are free now, for an rqlited that no other node knows. */
export const loopbackPorts = async (): Promise<{ readonly httpPort: number; readonly raftPort: number }> => {
  const servers = [0, 1].map(() => createServer().listen(0, '127.0.0.1'))
  await Promise.all(servers.map((server) => once(server, 'listening')))
  const [httpPort = 0, raftPort = 0] = servers.map((server) => (server.address() as AddressInfo).port)
  await Promise.all(servers.map((server) => once(server.close(), 'close')))
  return { httpPort, raftPort }
}
