import { afterEach, expect, test } from '@jest/globals'
import { Hosts, string, text } from './helpers/hosts.js'

const ECHO = '/test/echo/1'

const hosts = new Hosts()
afterEach(() => hosts.stopAll())

test('members take no place of max_connections, and connect when all are taken', async () => {
  const node = await hosts.start({ maxConnections: 1 })
  node.handle(ECHO, async ({ payload }) => payload, { audience: 'everyone' })
  const connect = async (role: 'member' | 'application'): Promise<string> => {
    const peer = await hosts.start({ mode: 'client' })
    if (role === 'member') node.want(peer.peerId, [])
    peer.want(node.peerId, node.multiaddrs())
    return string(await peer.request(node.peerId, ECHO, text(role)))
  }
  for (const role of ['member', 'application', 'member'] as const) expect(await connect(role)).toBe(role)
  await expect(connect('application')).rejects.toBeDefined()
  expect(node.stats().connectionsRefused).toBeGreaterThan(0)
})
