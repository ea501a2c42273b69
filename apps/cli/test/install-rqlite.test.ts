import { execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { once } from 'node:events'
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals'
import { type InstallOptions, installRqlite, releaseUrl } from '../src/setup/install-rqlite.js'

let directory: string
let server: Server
let origin: string
let sha256: string
let printed: string
/** The digests of the release's files, and the path that lists them. */
let published: (string | null)[]
let listPath: string
/** The contents of the programs that were checked. */
let checked: string[]

const checksumOf = (bytes: Buffer | string): string => createHash('sha256').update(bytes).digest('hex')

beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), 'dbcluster-install-'))
  for (const folder of ['bin', 'rqlite-v8-linux']) mkdirSync(join(directory, folder))
  for (const name of ['rqlite', 'rqlited']) writeFileSync(join(directory, 'rqlite-v8-linux', name), `the ${name}`)
  execFileSync('tar', ['-czf', 'release.tar.gz', 'rqlite-v8-linux'], { cwd: directory })
  const archive = readFileSync(join(directory, 'release.tar.gz'))
  sha256 = checksumOf(archive)
  server = createServer(({ url }, response) => {
    response.setHeader('connection', 'close')
    if (url === '/release') response.writeHead(302, { location: '/archive' }).end()
    else if (url === '/archive') response.end(archive)
    else if (url === '/published') response.end(JSON.stringify({ assets: published.map((digest) => ({ digest })) }))
    else if (url === '/page') response.end('<html>')
    else if (url === '/cut') response.writeHead(200, { 'content-length': 999 }).write('x', () => response.destroy())
    else response.writeHead(404).end()
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  printed = ''
  published = [null, `sha256:${checksumOf('arm64')}`, `sha256:${sha256}`]
  listPath = '/published'
  checked = []
  jest.spyOn(process.stdout, 'write').mockImplementation((text) => {
    printed += String(text)
    return true
  })
})
afterEach(async () => {
  jest.restoreAllMocks()
  await once(server.close(), 'close')
  rmSync(directory, { recursive: true })
})

/** `from` and `releaseApi` are given, so that no test requests the real release. */
const install = (options: Omit<InstallOptions, 'to'> & { readonly from: string }, doesPass = true): Promise<void> =>
  installRqlite(
    { to: 'bin/rqlited', ...options },
    {
      directory,
      platform: 'linux',
      arch: 'x64',
      releaseApi: origin + listPath,
      passes: async (rqlited) => {
        checked.push(readFileSync(rqlited, 'utf8'))
        return doesPass
      },
    },
  )

const installed = (): readonly string[] => readdirSync(join(directory, 'bin'))

test('the program of an archive with the right checksum is checked and installed, once', async () => {
  await install({ from: `${origin}/release`, sha256 })
  await install({ from: `${origin}/release`, sha256 })
  expect([checked, installed()]).toEqual([['the rqlited'], ['rqlited']])
  expect(statSync(join(directory, 'bin/rqlited')).mode & 0o100).toBe(0o100)
})

test('the user of a service can run the program, whatever the umask', async () => {
  const umask = process.umask(0o077)
  await install({ from: 'release.tar.gz' }).finally(() => process.umask(umask))
  expect(statSync(join(directory, 'bin/rqlited')).mode & 0o777).toBe(0o755)
})

test.each(['http://', 'http://user:s3cret@127.0.0.1:1/archive'])('--from %s is refused', async (from) => {
  await expect(install({ from })).rejects.toMatchObject({
    code: 'CONFIG_INVALID',
    message: expect.not.stringContaining('s3cret'),
  })
})

test('without --sha256, an archive needs a checksum that the release publishes', async () => {
  await install({ from: `${origin}/archive` })
  expect([printed, installed()]).toEqual([expect.stringContaining(`SHA-256 of the archive: ${sha256}\n`), ['rqlited']])
})

test.each([
  ['lists others', '/published', /is not among/],
  ['is missing', '/gone', /404/],
  ['is no JSON', '/page', /cannot get the checksums/],
])('if the list of checksums %s, only --sha256 installs the archive', async (_, path, message) => {
  published.pop()
  listPath = path
  await expect(install({ from: 'release.tar.gz' })).rejects.toMatchObject({
    code: 'FILE_INVALID',
    message: expect.stringMatching(message),
    hint: expect.stringContaining('--sha256'),
  })
  expect([checked, installed()]).toEqual([[], []])
  await install({ from: 'release.tar.gz', sha256 })
  expect(installed()).toEqual(['rqlited'])
})

test.each([
  ['another checksum', '/archive', checksumOf('other'), 'FILE_INVALID', /has the checksum/],
  ['no archive', '/page', checksumOf('<html>'), 'FILE_INVALID', /cannot unpack/],
  ['a download that ends early', '/cut', checksumOf('x'), 'RQLITED_NOT_FOUND', /cannot get/],
  ['a missing release', '/gone', checksumOf(''), 'RQLITED_NOT_FOUND', /404/],
])('after %s, nothing has run and nothing is left', async (_, path, expected, code, message) => {
  await expect(install({ from: origin + path, sha256: expected })).rejects.toMatchObject({
    code,
    message: expect.stringMatching(message),
  })
  expect([checked, installed()]).toEqual([[], []])
})

test('a program that fails the checks is not installed, and another program is not replaced', async () => {
  await expect(install({ from: 'release.tar.gz' }, false)).rejects.toMatchObject({ code: 'RQLITED_REFUSED' })
  expect(installed()).toEqual([])
  writeFileSync(join(directory, 'bin/rqlited'), 'in use')
  await expect(install({ from: 'release.tar.gz' })).rejects.toMatchObject({ code: 'CONFLICT' })
  expect(readFileSync(join(directory, 'bin/rqlited'), 'utf8')).toBe('in use')
})

test('Linux gets the archive of its processor, and other systems a way that exists there', () => {
  expect(releaseUrl({ platform: 'linux', arch: 'x64' })).toMatch(/\/v8\.43\.4\/rqlite-v8\.43\.4-linux-amd64\.tar\.gz$/)
  expect(releaseUrl({ platform: 'linux', arch: 'arm64' })).toMatch(/-linux-arm64\.tar\.gz$/)
  expect(releaseUrl({ platform: 'linux', arch: 'x64', isMusl: true })).toMatch(/-linux-amd64-musl\.tar\.gz$/)
  expect(() => releaseUrl({ platform: 'linux', arch: 'arm64', isMusl: true })).toThrow(
    expect.objectContaining({ code: 'RQLITED_NOT_FOUND', hint: expect.stringContaining('glibc') }),
  )
  for (const [platform, way] of [
    ['darwin', 'brew install rqlite'],
    ['win32', 'WSL 2'],
  ] as const)
    expect(() => releaseUrl({ platform, arch: 'arm64' })).toThrow(
      expect.objectContaining({ code: 'RQLITED_NOT_FOUND', hint: expect.stringContaining(way) }),
    )
})
