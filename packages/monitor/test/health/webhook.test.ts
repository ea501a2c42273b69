import { EventEmitter, once } from 'node:events'
import { createServer, type RequestListener, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { json } from 'node:stream/consumers'
import { afterEach, describe, expect, test } from '@jest/globals'
import { Alerts, NOTICES_MAX } from '../../src/health/alerts.js'
import { postTo, type WebhookBody } from '../../src/health/webhook.js'
import { AWAKE, database, FakeNetwork, nodeRecord } from './fake-network.js'

describe('the nodes of a network', () => {
  let network: FakeNetwork
  afterEach(() => network.stop())
  const start = (init: ConstructorParameters<typeof FakeNetwork>[0] = {}): void => {
    network = new FakeNetwork({ records: [database('x_one', AWAKE)], ...init })
  }

  test.each([
    ['c', 'abc', 'a', 'a'],
    ['a', 'abc', 'b', 'a'],
    ['a', 'c', 'c', 'c'],
    ['b', 'bc', 'c', 'b'],
  ])('call once when %s dies and once when it is back, with the URL on %s', async (dead, withUrl, first, second) => {
    start({ withUrl })
    await network.pass(5)
    network.kill(dead)
    expect(await network.pass(25)).toEqual([`db-${first} firing: NodeDown ${dead}`])
    expect(await network.pass(700)).toEqual([])
    network.start(dead)
    expect(await network.pass(60)).toEqual([`db-${second} resolved: NodeDown ${dead}`])
  })

  test('do not call for quick restarts, nor for a node that is back only for a moment', async () => {
    start()
    const flap = async (downSeconds: number, upSeconds: number): Promise<void> => {
      network.kill('c')
      await network.pass(downSeconds)
      network.start('c')
      await network.pass(upSeconds)
    }
    for (const _ of [1, 2, 3]) await flap(15, 5)
    expect(network.calls).toEqual([])
    for (const _ of [1, 2, 3]) await flap(30, 5)
    expect(network.calls.map(({ status }) => status)).toEqual(['firing'])
  })

  test('put problems that begin together into one call', async () => {
    start({ records: [database('x_my_one', { c: 'active' }, 1)] })
    network.change(nodeRecord('c', { name: 'c.example.com' }))
    network.kill('c')
    expect(await network.pass(30)).toEqual(['db-a firing: DatabasesUnavailable, NodeDown c'])
    expect(network.calls[0]?.text.split('\n')).toEqual([
      'dbcluster critical: 1 database has lost the majority of its replicas: `x_my_one`.',
      'Start `c.example.com`. Use `dbcluster db recover` only if the data of the missing replicas is lost.',
      'dbcluster warning: `c.example.com` is down, so 1 database lacks a replica.',
      expect.stringContaining('run `dbcluster node forget c.example.com` and add'),
    ])
  })

  test('do not repeat what a dead caller reported, nor end a problem of a node that is silent', async () => {
    start()
    network.diskFree.set('a', 1)
    expect(await network.pass(300)).toEqual([])
    expect(await network.pass(10)).toEqual(['db-a firing: DiskAlmostFull a'])
    network.kill('a')
    expect(await network.pass(120)).toEqual(['db-b firing: NodeDown a'])
    network.setMembers('bc')
    expect(await network.pass(70)).toEqual(['db-b resolved: NodeDown a', 'db-b resolved: DiskAlmostFull a'])
    expect(network.calls.at(-1)?.text).toBe('dbcluster resolved: db-a was removed from the network.')
  })

  test('leave all but the loss of the majority to the majority', async () => {
    start({ nodes: 'abcde' })
    await network.pass(5)
    for (const pair of ['ac', 'ad', 'ae', 'bc', 'bd', 'be']) network.cuts.add(pair)
    expect(await network.pass(90)).toEqual([
      'db-c firing: DatabasesUnavailable, NodeDown a, NodeDown b',
      'db-a firing: MajorityLost',
    ])
    network.cuts.clear()
    expect(await network.pass(60)).toEqual([
      'db-a resolved: DatabasesUnavailable, NodeDown a, NodeDown b',
      'db-a resolved: MajorityLost',
    ])
  })

  test('have one caller when two of them cannot reach each other', async () => {
    start()
    network.cuts.add('ab')
    expect(await network.pass(630)).toEqual(['db-a firing: NodesDisconnected'])
  })

  test('hear from a node that waits to be admitted', async () => {
    start({ withUrl: 'abcd' })
    network.start('d')
    expect(await network.pass(310)).toEqual(['db-d firing: NodeNotAdmitted d'])
    network.setMembers('abcd')
    expect(await network.pass(70)).toEqual(['db-a resolved: NodeNotAdmitted d'])
  })

  test('retry with growing pauses until the webhook accepts the call', async () => {
    start({ withUrl: 'a' })
    let attempts = 0
    network.answer = async () => {
      attempts += 1
      return 'HTTP status 500'
    }
    network.kill('c')
    await network.pass(900)
    expect(attempts).toBe(10)
    network.answer = async () => undefined
    expect(await network.pass(400)).toEqual(['db-a firing: NodeDown c'])
  })

  test('let another node call if the calls of one keep failing', async () => {
    start()
    network.answer = async (peerId) => (peerId === 'a' ? 'ENOTFOUND' : undefined)
    network.kill('c')
    expect(await network.pass(120)).toEqual(['db-b firing: NodeDown c'])
  })

  test('answer, and begin no second call, while a slow call is in progress', async () => {
    start({ nodes: 'abcd' })
    network.kill('d')
    network.cuts.add('ab').add('ac')
    network.setMembers('bcd')
    await network.pass(20)
    const slow = new EventEmitter()
    network.answer = async (peerId) => {
      slow.emit('begun')
      if (peerId === 'b') await once(slow, 'answered')
      return undefined
    }
    network.nowMs += 2_500
    const round = network.node('b').round()
    await once(slow, 'begun')
    network.cuts.clear()
    network.setMembers('abcd')
    expect(await network.pass(30)).toEqual([])
    expect((await network.overview('b')).nodes).toEqual({ total: 4, up: 3 })
    slow.emit('answered')
    await round
    await network.pass(30)
    expect(network.calls.map(({ sent_by }) => sent_by)).toEqual(['db-b'])
  })
})

test('notices are bounded, and those of problems that have ended go first', () => {
  const alerts = new Alerts()
  const notice = (version: number) => ({
    condition: 'c',
    node: `n${version}`,
    isFiring: version === 0,
    sinceMs: 0,
    version,
  })
  alerts.merge(Array.from({ length: NOTICES_MAX + 1 }, (_, version) => notice(version)))
  expect(alerts.notices).toHaveLength(NOTICES_MAX)
  expect(alerts.notices.slice(0, 2)).toEqual([notice(0), notice(2)])
})

describe('a call', () => {
  const BODY: WebhookBody = { text: 'hello', status: 'firing', problems: [], sent_by: 'db1' }
  const { signal } = new AbortController()
  let server: Server
  const listen = async (listener: RequestListener): Promise<string> => {
    server = createServer(listener)
    await once(server.listen(0, '127.0.0.1'), 'listening')
    return `127.0.0.1:${(server.address() as AddressInfo).port}`
  }
  afterEach(() => server.close().closeAllConnections())

  test('posts JSON, with the user and password of the URL', async () => {
    const seen: unknown[] = []
    const host = await listen((request, response) => {
      void json(request).then((body) => {
        seen.push(request.method, request.url, request.headers['content-type'], request.headers.authorization, body)
        response.writeHead(204).end()
      })
    })
    expect(await postTo(`http://me:pw@${host}/hook?a=1`)(BODY, signal)).toBeUndefined()
    expect(seen).toEqual(['POST', '/hook?a=1', 'application/json', `Basic ${btoa('me:pw')}`, BODY])
  })

  test('fails on an error, a redirect, silence and a bad password, and never names the URL', async () => {
    const paths: unknown[] = []
    const host = await listen(({ url = '' }, response) => {
      paths.push(url)
      if (url !== '/silent') response.writeHead(Number(url.slice(1)), { location: '/200' }).end()
    })
    expect(await postTo(`http://${host}/500`)(BODY, signal)).toBe('HTTP status 500')
    expect(await postTo(`http://${host}/307`)(BODY, signal)).toBe('HTTP status 307; redirects are not followed')
    expect(await postTo(`http://${host}/silent`, 50)(BODY, signal)).toBe('no answer within 50 ms')
    expect(await postTo(`http://me:%zz@${host}/200`)(BODY, signal)).toBe('the request could not be sent')
    expect(await postTo(`http://${host}/silent`)(BODY, AbortSignal.abort())).toBe('ABORT_ERR')
    expect(paths).not.toContain('/200')
  })
})
