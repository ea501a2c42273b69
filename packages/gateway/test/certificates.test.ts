import { execFileSync } from 'node:child_process'
import { X509Certificate } from 'node:crypto'
import { mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import type { Logger } from '@dbcluster/protocol'
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals'
import { type Certificate, type CertificateWatch, watchCertificate } from '../src/index.js'

const makePair = (...kind: readonly string[]): Certificate => {
  const directory = mkdtempSync(join(tmpdir(), 'dbcluster-pair-'))
  const [cert, key] = [join(directory, 'cert'), join(directory, 'key')]
  const args = ['req', '-x509', '-nodes', '-subj', '/CN=test', '-out', cert, '-keyout', key, '-newkey', ...kind]
  execFileSync('openssl', args, { stdio: 'pipe' })
  const pair = { cert: readFileSync(cert, 'utf8'), key: readFileSync(key, 'utf8') }
  rmSync(directory, { recursive: true })
  return pair
}
const EC = ['ec', '-pkeyopt', 'ec_paramgen_curve:P-256']
const [first, second, ofOtherType] = [makePair(...EC), makePair(...EC), makePair('ed25519')]

let directory: string
let watch: CertificateWatch
let changes: Certificate[]
let reasons: unknown[]

const write = (folder: string, { cert, key }: Certificate): void => {
  mkdirSync(join(directory, folder), { recursive: true })
  writeFileSync(join(directory, folder, 'cert'), cert)
  writeFileSync(join(directory, folder, 'key'), key)
}
const move = (from: string, to: string): void => renameSync(join(directory, from), join(directory, to))
const until = async (isReached: () => boolean): Promise<void> => {
  while (!isReached()) await pause(5)
}

beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), 'dbcluster-certificates-'))
  changes = []
  reasons = []
  write('1', first)
  symlinkSync('1', join(directory, 'live'))
  const nothing = (): void => undefined
  const error: Logger['error'] = (_message, fields) => reasons.push(fields?.reason)
  const logger: Logger = { error, warn: nothing, info: nothing, debug: nothing, child: () => logger }
  watch = await watchCertificate(
    { certFile: join(directory, 'live/cert'), keyFile: join(directory, 'live/key'), intervalMs: 5 },
    { logger, onChange: (pair) => void changes.push(pair) },
  )
})
afterEach(() => {
  watch.stop()
  jest.restoreAllMocks()
  rmSync(directory, { recursive: true })
})

const renameFiles = (): void => {
  move('2/cert', '1/cert')
  move('2/key', '1/key')
}
const changeLink = (): void => {
  symlinkSync('2', join(directory, 'next'))
  move('next', 'live')
}

test.each([
  ['in place', () => write('1', second)],
  ['by renames', renameFiles],
  ['by a changed symbolic link', changeLink],
])('a certificate that is renewed %s is loaded once', async (_name, renew) => {
  write('2', second)
  renew()
  await until(() => changes.length > 0)
  expect([changes, reasons, watch.current]).toEqual([[second], [], second])
})

test.each<[string, Certificate, string]>([
  ['an empty certificate', { ...second, cert: '' }, 'the certificate is not in PEM format'],
  ['half a key', { ...second, key: second.key.slice(0, 100) }, 'the key is not in PEM format'],
  ['half a chain', { ...second, cert: second.cert + first.cert.slice(0, 200) }, 'the chain is cut off'],
  ['the old key', { ...second, key: first.key }, 'belongs to another certificate'],
  ['a key of another type', { ...second, key: ofOtherType.key }, 'belongs to another certificate'],
  ['a huge file', { ...second, cert: 'x'.repeat(2 ** 20 + 1) }, 'larger than 1 MiB'],
])('with %s the old pair stays, until the files are mended', async (_name, pair, reason) => {
  write('1', pair)
  await until(() => reasons.length > 0)
  expect([changes, watch.current]).toEqual([[], first])
  write('1', second)
  await until(() => changes.length > 0)
  expect([changes, reasons]).toEqual([[second], [expect.stringContaining(reason)]])
})

test('a reload reads the files at once, and reports a missing file and an expired certificate', async () => {
  watch.stop()
  move('1/key', 'gone')
  await watch.reload()
  write('1', second)
  const now = jest.spyOn(Date, 'now').mockReturnValue(Date.parse(new X509Certificate(second.cert).validTo) + 1_000)
  await watch.reload()
  expect([changes, reasons]).toEqual([[], [expect.stringContaining('ENOENT'), expect.stringContaining('expired')]])
  now.mockRestore()
  await watch.reload()
  expect(changes).toEqual([second])
})
