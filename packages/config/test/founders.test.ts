import { describe, expect, test } from '@jest/globals'
import { chooseRaftListenHost, loadGatewayConfig, loadNodeConfig, loadSharedSettings } from '../src/index.js'

const directory = '/srv/dbcluster'
const [KEY, OTHER_KEY] = ['ab'.repeat(32), 'cd'.repeat(32)]
const node = (...sets: string[]) => loadNodeConfig({ directory, sets: ['node.name=a', ...sets] }).config
const gateway = (...sets: string[]) => loadGatewayConfig({ directory, sets }).config.gateway

describe('founders', () => {
  test('each has a name and an address, and the node founds nothing alone', () => {
    expect(node('discovery.founders=a, b.db.svc:4002, c=10.0.0.1, d=[fd00::1]:5, e=fd00::2').discovery).toMatchObject({
      founders: [
        { name: 'a', address: '/dns/a/tcp/4001' },
        { name: 'b', address: '/dns/b.db.svc/tcp/4002' },
        { name: 'c', address: '/ip4/10.0.0.1/tcp/4001' },
        { name: 'd', address: '/ip6/fd00::1/tcp/5' },
        { name: 'e', address: '/ip6/fd00::2/tcp/4001' },
      ],
      mayFound: false,
    })
  })

  test.each([
    [['discovery.founders=10.0.0.1'], 'an IP address needs a NAME'],
    [['discovery.founders=a,b:0'], 'found "b:0"'],
    [['discovery.founders=a,,b'], 'founders[1]'],
    [['discovery.founders=db.one,db.two'], 'the name db is also the name of entry 1'],
    [['discovery.founders=a=host,b=host:4001'], 'is also the address of entry 1'],
    [[`discovery.founders=${Array.from({ length: 16 }, (_, at) => `n${at}`)}`], 'at most 15'],
    [['discovery.founders=a', 'discovery.may_found=false'], 'remove may_found'],
    [['discovery.founders=a', 'discovery.bootstrap_peers=b'], 'bootstrap_peers together with'],
    [[`network.secret=${KEY}`, 'network.secret_file=s'], 'found secret and secret_file'],
    [['network.secret_file=s', 'network.key_file=k'], 'found secret_file and key_file'],
  ])('%j is refused', (sets, message) => {
    expect(() => node(...sets)).toThrow(message)
    expect(() => node(...sets)).not.toThrow(KEY)
  })

  test('a node with founders needs a name', () => {
    expect(() => loadNodeConfig({ directory, sets: ['discovery.founders=a'] })).toThrow('without node.name')
  })

  test('0.0.0.0 takes IPv6 too, but only with founders', () => {
    const listeners = ['http.listen=0.0.0.0:8080', 'metrics.listen=0.0.0.0:9100']
    const hostsOf = ({ node: own, http, metrics }: ReturnType<typeof node>) => [
      ...own.listenAddresses,
      http?.listen.host,
      metrics.listen?.host,
    ]
    expect(hostsOf(node(...listeners))).toEqual(['/ip4/0.0.0.0/tcp/4001', '0.0.0.0', '0.0.0.0'])
    const both = ['/ip4/0.0.0.0/tcp/4001', '/ip6/::/tcp/4001', '::', '::']
    expect(hostsOf(node('discovery.founders=a', ...listeners))).toEqual(both)
  })

  test('an invitation passes on neither the secret nor the founders', () => {
    const shared = loadSharedSettings({ directory, sets: [`network.secret=${KEY}`, 'discovery.founders=a'] })
    expect(shared).toEqual({ node: [], nodeFiles: [], gateway: [] })
  })
})

test.each([
  ['node1', '0.0.0.0', '0.0.0.0'],
  ['node1', '0.0.0.0 ::', '::'],
  ['192.0.2.9', '0.0.0.0', '0.0.0.0'],
  ['node1', '127.0.0.1 10.0.0.1', '10.0.0.1'],
  ['node1', '127.0.0.1', '127.0.0.1'],
  ['10.0.0.2', '0.0.0.0', '10.0.0.2'],
  ['second-card', '10.0.0.1', 'second-card'],
  ['127.0.0.1', '0.0.0.0', '127.0.0.1'],
  ['localhost', '0.0.0.0', 'localhost'],
])('a node that advertises %s and listens on %s binds Raft to %s', async (advertiseAddress, hosts, expected) => {
  const listenAddresses = hosts.split(' ').map((host) => `/ip${host.includes(':') ? 6 : 4}/${host}/tcp/1`)
  const canBind = async (host: string): Promise<boolean> => ['10.0.0.2', 'second-card'].includes(host)
  expect(await chooseRaftListenHost({ advertiseAddress, listenAddresses }, canBind)).toBe(expected)
})

describe('a gateway', () => {
  test('takes peers without ids only with a public key', () => {
    const peers = 'gateway.bootstrap_peers=a,/dns4/b/tcp/1'
    expect(() => gateway(peers)).toThrow('set gateway.public_key')
    const given = gateway(peers, `gateway.public_key=${KEY},${OTHER_KEY}`, `gateway.network_key=${KEY}`)
    expect(given.bootstrapPeers).toEqual(['/dns/a/tcp/4001', '/dns4/b/tcp/1'])
    expect([given.networkKey?.[0], given.publicKeys?.map(([first]) => first)]).toEqual([0xab, [0xab, 0xcd]])
  })

  test('does not show a damaged network key', () => {
    expect(() => gateway(`gateway.network_key=${KEY}0`)).toThrow('found a string, expected 64 hexadecimal digits')
  })

  test('warns if it was given the secret', () => {
    const { warnings } = loadGatewayConfig({ directory, env: { DBCLUSTER_NETWORK__SECRET: KEY } })
    expect(warnings.at(-1)).toContain('give it to nodes only')
  })
})

test('an empty variable for the zone, as a pod without that label gets, means no zone', () => {
  expect(loadNodeConfig({ directory, env: { DBCLUSTER_NODE__ZONE: '' } }).config.node.zone).toBeUndefined()
})
