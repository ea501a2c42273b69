import { generateKeyPairSync } from 'node:crypto'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Logger } from '@dbcluster/protocol'
import { afterAll, expect, test } from '@jest/globals'
import { keySetReader } from '../src/key-set-reader.js'
import { loadAuthenticator } from '../src/load-authenticator.js'

const folder = mkdtempSync(join(tmpdir(), 'dbcluster-key-files-'))
afterAll(() => rmSync(folder, { recursive: true }))
const keyFile = join(folder, 'key')
const logger: Logger = { error() {}, warn() {}, info() {}, debug() {}, child: () => logger }

test.each([
  ['latin1', 'Latin-1'],
  ['utf16le', 'UTF-16'],
] as const)('a secret or a key set in %s is refused', async (encoding, name) => {
  writeFileSync(keyFile, 'clé'.repeat(20), encoding)
  await expect(loadAuthenticator({ logger, jwt: [{ algorithm: 'HS256', keyFile }] })).rejects.toThrow(name)
  await expect(keySetReader(keyFile, logger)()).rejects.toThrow(name)
})

test('the text around a PEM block may have any encoding, and a key set a byte order mark', async () => {
  const pem = generateKeyPairSync('ed25519').publicKey.export({ type: 'spki', format: 'pem' })
  writeFileSync(keyFile, `${pem}clé\n`, 'latin1')
  await loadAuthenticator({ logger, jwt: [{ algorithm: 'EdDSA', keyFile }] })
  writeFileSync(keyFile, '\ufeff{}')
  expect(await keySetReader(keyFile, logger)()).toBe('{}')
})
