import { createHmac } from 'node:crypto'
import { mkdtempSync, rmSync, utimesSync } from 'node:fs'
import { stat } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createApiKey, createOperatorToken, OPERATOR_PURPOSE } from '@dbcluster/auth'
import { loadNodeConfig } from '@dbcluster/config'
import type { Coordinator } from '@dbcluster/coordinator'
import type { Network } from '@dbcluster/network'
import type { Logger } from '@dbcluster/protocol'
import { deriveKey } from '@dbcluster/runtime'
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals'
import { openAuthenticator } from '../src/open-authenticator.js'

const MINUTE_MS = 60_000
const ISOLATED = { code: 'NOT_ADMITTED', details: { reason: 'isolated' } }
const { key, record } = createApiKey({ app: 'shop', scope: 'read' })
const clusterKey = new Uint8Array(32).fill(7)
const JWT_SECRET = 'the secret of the issuer in this test'

const issueJwt = (): string => {
  const claims = { app: 'shop', scope: 'read', exp: Date.now() / 1_000 + 60 }
  const input = [{ alg: 'HS256' }, claims].map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
  return `${input.join('.')}.${createHmac('sha256', JWT_SECRET).update(input.join('.')).digest('base64url')}`
}

let directory: string
let connected: readonly string[]
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'dbcluster-contact-'))
  connected = ['b']
  jest.useFakeTimers({ doNotFake: ['nextTick', 'setImmediate'] })
})
afterEach(() => {
  jest.useRealTimers()
  rmSync(directory, { recursive: true, maxRetries: 3 })
})

/** The authenticator of the node `a`, one of three. */
const start = (...sets: readonly string[]) => {
  const auth = { api_keys: [record], jwt: [{ algorithm: 'HS256', key: JWT_SECRET }] }
  const text = JSON.stringify({ node: { data_dir: directory }, auth })
  const roster = { members: ['a', 'b', 'c'].map((peerId) => ({ peerId })) }
  return openAuthenticator(loadNodeConfig({ text, sets, directory }).config, {
    keys: { clusterKey, acceptedClusterKeys: [] },
    coordinator: { roster, hasCaughtUp: true, key: () => undefined, record: () => undefined } as unknown as Coordinator,
    network: { peerId: 'a', connectedPeers: () => connected, health: () => ({ missed: 0 }) } as unknown as Network,
    logger: {} as Logger,
    nowMs: () => Date.now(),
    onStop: () => undefined,
  })
}

test('a node that is cut off refuses API keys and JWTs after 15 minutes, until it reaches a majority again', async () => {
  const { authenticate } = await start()
  jest.advanceTimersByTime(20 * MINUTE_MS)
  connected = []
  jest.advanceTimersByTime(14 * MINUTE_MS)
  expect(await authenticate(key)).toMatchObject({ app: 'shop' })
  jest.advanceTimersByTime(MINUTE_MS)
  await expect(authenticate(key)).rejects.toMatchObject(ISOLATED)
  await expect(authenticate(issueJwt())).rejects.toMatchObject(ISOLATED)
  const ofOperator = createOperatorToken(deriveKey(clusterKey, OPERATOR_PURPOSE, 32), 'shop')
  expect(await authenticate(ofOperator)).toMatchObject({ operator: true })
  connected = ['c']
  expect(await authenticate(key)).toMatchObject({ app: 'shop' })
})

test('a restart does not extend that time, and an operator can lift the limit', async () => {
  await start()
  jest.advanceTimersByTime(1_000)
  const file = join(directory, 'last-contact')
  const isStored = async (): Promise<boolean> =>
    (await stat(file).catch(() => undefined))?.mtime.getTime() === Date.now()
  for (let tries = 0; tries < 10_000 && !(await isStored()); ) tries += 1
  connected = []
  expect(await (await start()).authenticate(key)).toMatchObject({ app: 'shop' })
  utimesSync(file, new Date(), new Date(Date.now() - 15 * MINUTE_MS - 1_000))
  await expect((await start()).authenticate(key)).rejects.toMatchObject(ISOLATED)
  expect(await (await start('auth.max_isolation=0')).authenticate(key)).toMatchObject({ app: 'shop' })
})
