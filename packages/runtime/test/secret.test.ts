import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { inspect } from 'node:util'
import { afterEach, beforeEach, expect, test } from '@jest/globals'
import type { NodeKeysInit } from '../src/files/node-keys.js'
import { createLogger, formatSecret, generateSecret, keysOfSecret, openNodeKeys, publicKeyOf } from '../src/index.js'

const SECRET = '3f9a1c77e02b5d48a6c1f0937be4285d9c60a1f3e7d2b8450c9e6a17f4d3b208'
const hex = (key: Uint8Array): string => Buffer.from(key).toString('hex')

let dataDir: string
beforeEach(() => {
  dataDir = mkdtempSync(join(tmpdir(), 'dbcluster-secret-'))
})
afterEach(() => rmSync(dataDir, { recursive: true }))

const open = async (init: Partial<NodeKeysInit> = {}) => {
  const files = { networkKeyFile: join(dataDir, 'keys/network.key'), clusterKeyFile: join(dataDir, 'keys/cluster.key') }
  const logger = createLogger({ level: 'error' })
  return (await openNodeKeys({ dataDir, ...files, bootstrapPeers: [], logger, ...init })).keys
}

test('the keys of a secret are the same in every release', () => {
  const { networkKey, clusterKey } = keysOfSecret(`${SECRET}\n`, 'it')
  expect([networkKey, clusterKey, publicKeyOf(clusterKey)].map(hex)).toEqual([
    '6a856ac8665325ec8f3a20e596e80adb97446dca4526f5bad5b62a7877145c8c',
    'e00c0316c6f30fa593d03d3faf04ad2c5ecc8b028541ff3533e97fdf64993c8a',
    '839d5c28e0ae85078d8e850672eb5046886118d2b901176d001fa31632311d00',
  ])
})

test.each([
  ['correct-horse-battery-staple', '28 characters'],
  [SECRET.slice(1), '63 characters'],
  ['0'.repeat(64), 'not random'],
  ['0123456789abcdef'.repeat(4), 'not random'],
  [`${SECRET}-${SECRET}`, 'not random'],
  [`${SECRET},changeme`, 'secret 2 of it'],
  [' ', '0 secrets'],
])('%j is refused, with the command that makes a secret', (text, why) => {
  const refusal = { code: 'KEY_INVALID', hint: expect.stringContaining('dbcluster keys secret') }
  expect(() => keysOfSecret(text, 'it')).toThrow(expect.objectContaining(refusal))
  expect(() => keysOfSecret(text, 'it')).toThrow(why)
  expect(() => keysOfSecret(text, 'it')).not.toThrow(/horse|changeme|[0-9a-f]{12}/)
})

test.each([
  ['quotes', `"${SECRET}"`],
  ['upper case, a byte order mark and CRLF', `\uFEFF${SECRET.toUpperCase()}\r\n`],
  ['the name of its variable', `DBCLUSTER_NETWORK__SECRET='${SECRET}'`],
  [
    'the keys for gateways',
    `DBCLUSTER_NETWORK__SECRET=${SECRET}\nDBCLUSTER_GATEWAY__NETWORK_KEY=${generateSecret()}\nDBCLUSTER_GATEWAY__PUBLIC_KEY="${generateSecret()}"\n`,
  ],
])('a secret that was saved with %s gives the same keys', (_, text) => {
  expect(keysOfSecret(text, 'it')).toEqual(keysOfSecret(SECRET, 'it'))
})

test('a secret that is given as the name of its file is not shown', async () => {
  const error = await open({ secretFile: join(dataDir, SECRET) }).catch((thrown: Error) => thrown)
  expect(error).toMatchObject({ code: 'KEY_MISSING', hint: expect.stringContaining('as network.secret') })
  expect(inspect(error)).not.toContain(SECRET)
})

test('the first of up to three secrets is used, and no key is stored', async () => {
  const [second, third] = [generateSecret(), generateSecret()]
  const secretFile = join(dataDir, 'secret')
  await expect(open({ secretFile })).rejects.toMatchObject({ code: 'KEY_MISSING' })
  writeFileSync(secretFile, `${SECRET}\n${second}, ${third}\n`, { mode: 0o600 })
  const { clusterKey, acceptedClusterKeys } = await open({ secretFile })
  const each = [SECRET, second, third].map((secret) => keysOfSecret(secret, 'it').clusterKey)
  expect([clusterKey, ...acceptedClusterKeys]).toEqual(each)
  expect(readdirSync(join(dataDir, 'keys'))).toEqual(['identity.key'])
  await expect(open({ secret: `${SECRET},${second},${third},${third}` })).rejects.toThrow('has 4 secrets')
})

test('a node with founders makes no keys', async () => {
  await expect(open({ hasFounders: true })).rejects.toThrow('has founders, but no network.secret')
  expect(readdirSync(dataDir)).toEqual([])
})

test('a node with key files takes only their secret, and then a rotation', async () => {
  const stored = await open()
  const old = formatSecret(stored)
  await expect(open({ secret: SECRET })).rejects.toThrow('the secret does not stand for the key in')
  expect((await open({ secret: old, hasFounders: true })).clusterKey).toEqual(stored.clusterKey)
  for (const secret of [`${old},${SECRET}`, `${SECRET},${old}`]) await open({ secret })
  expect(await open({ secret: SECRET })).toEqual(keysOfSecret(SECRET, 'it'))
})
