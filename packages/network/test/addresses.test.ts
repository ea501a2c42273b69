import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Server } from 'node:net'
import { afterEach, describe, expect, test } from '@jest/globals'
import { multiaddr } from '@multiformats/multiaddr'
import type { Network, NetworkInit } from '../src/index.js'
import { memberPublicKey } from '../src/index.js'
import { announcedAddresses } from '../src/peers/announced-addresses.js'
import { Hosts, MEMBER_KEY, type TestHost, text, until } from './helpers/hosts.js'

const OTHER_KEY = new Uint8Array(32).fill(5)
const hosts = new Hosts()
const servers: Server[] = []
afterEach(async () => {
  await hosts.stopAll()
  for (const server of servers.splice(0)) server.close()
})

const addressOf = (host: Network): string => host.multiaddrs()[0]?.replace(/\/p2p\/.*/, '') ?? ''
const portOf = (host: Network): number => Number(addressOf(host).split('/').at(-1))
const linked = (one: Network, other: Network): Promise<void> => until(() => one.connectedPeers().includes(other.peerId))

/** Stands for a name whose record changes: each new connection goes to the host that it leads to now. */
const createName = async () => {
  const name = { address: '', dials: 0, leadsTo: undefined as TestHost | undefined }
  const server = createServer((socket) => {
    name.dials += 1
    if (name.leadsTo === undefined) return void socket.destroy()
    const onward = connect(portOf(name.leadsTo), '127.0.0.1')
    socket.pipe(onward).pipe(socket)
    socket.on('error', () => undefined).on('close', () => onward.destroy())
    onward.on('error', () => undefined).on('close', () => socket.destroy())
  })
  servers.push(server)
  await once(server.listen(0, '127.0.0.1'), 'listening')
  name.address = `/dns/localhost/tcp/${(server.address() as AddressInfo).port}`
  return name
}

describe('an address without a peer id', () => {
  test('is dialled past nobody, the node itself and another member, and again for a peer with a new id', async () => {
    const name = await createName()
    const [other, meant] = [await hosts.start(), await hosts.start()]
    const node = await hosts.start({ bootstrapPeers: [name.address], discoveryIntervalMs: 200 })
    await until(() => name.dials > 0)
    name.leadsTo = node
    const dials = name.dials
    await until(() => name.dials > dials)
    name.leadsTo = other
    await linked(node, other)
    name.leadsTo = meant
    await linked(node, meant)
    name.leadsTo = await hosts.start()
    await meant.stop()
    await linked(node, name.leadsTo)
    expect(node.logger.lines.filter(({ level }) => level === 'warn')).toEqual([])
  })

  test('gets no second connection while its member is connected', async () => {
    const name = await createName()
    name.leadsTo = await hosts.start()
    const node = await hosts.start({ bootstrapPeers: [name.address] })
    await until(() => name.dials === 3)
    expect([node.connectedPeers(), node.stats().connections]).toEqual([[name.leadsTo.peerId], 1])
    expect([...node.logger.lines, ...name.leadsTo.logger.lines].filter(({ level }) => level === 'warn')).toEqual([])
  })

  test('may be one of IPv6', async () => {
    const first = await hosts.start({ listenAddresses: ['/ip6/::1/tcp/0'] })
    await linked(await hosts.start({ bootstrapPeers: [addressOf(first)] }), first)
  })

  test('leads to no peer without the cluster key', async () => {
    const stranger = await hosts.start({ memberKeys: [OTHER_KEY] })
    const node = await hosts.start({ bootstrapPeers: [addressOf(stranger)] })
    await until(() => stranger.stats().admissionsRefused > 0)
    expect(node.connectedPeers()).toEqual([])
  })
})

describe('a client with the public key', () => {
  const client = (init: Partial<NetworkInit>) =>
    hosts.start({ mode: 'client', publicKeys: [memberPublicKey(MEMBER_KEY)], ...init })

  test.each([
    ['its own', [MEMBER_KEY]],
    ['an accepted', [OTHER_KEY, MEMBER_KEY]],
  ])('finds a node that proves %s key, without a peer id', async (_, memberKeys) => {
    const node = await hosts.start({ memberKeys })
    await linked(await client({ bootstrapPeers: [addressOf(node)] }), node)
    expect(node.connectedPeers()).toEqual([])
  })

  test('sends nothing to a node that has only the network key, even if it knows its peer id', async () => {
    const stranger = await hosts.start({ memberKeys: [OTHER_KEY] })
    const received: Uint8Array[] = []
    stranger.handle('/test/1', async ({ payload }) => text(`${received.push(payload)}`), { audience: 'everyone' })
    const careful = await client({ bootstrapPeers: stranger.multiaddrs() })
    const request = careful.request(stranger.peerId, '/test/1', text('credential'))
    await expect(request).rejects.toMatchObject({ code: 'NODE_UNREACHABLE' })
    expect([received, careful.connectedPeers()]).toEqual([[], []])
    expect(careful.stats().admissionsRefused).toBeGreaterThan(0)
  })

  test('is the only client that may leave out a peer id', () => {
    expect(() => hosts.create({ mode: 'client', bootstrapPeers: ['/dns/localhost/tcp/1'] })).toThrow('has no peer id')
  })
})

describe('a node announces', () => {
  const [loopback, first, second] = ['/ip4/127.0.0.1/tcp/1', '/ip4/10.0.0.1/tcp/1', '/ip6/fd00::1/tcp/2'] as const

  test.each([
    ['its name first, and no loopback', 'node1', ['/dns/node1/tcp/1', first, second]],
    ['the one of its addresses first that it advertises', 'fd00::1', [second, first]],
    ['the address of its NAT first', '192.0.2.9', ['/ip4/192.0.2.9/tcp/1', first, second]],
    ['loopback if it advertises that', '127.0.0.1', [loopback, first, second]],
  ])('%s', (_, host, expected) => {
    const listening = [loopback, first, second].map((address) => multiaddr(address))
    expect(announcedAddresses(listening, host).map(String)).toEqual(expected)
  })

  test('its name with the port that it has got', async () => {
    const node = await hosts.start({ advertisedHost: 'node1.invalid' })
    expect(node.multiaddrs()[0]).toMatch(new RegExp(`^/dns/node1.invalid/tcp/[1-9]\\d+/p2p/${node.peerId}$`))
  })
})
