import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from '@jest/globals'
import { make } from './support/make.js'

const parent = mkdtempSync(join(tmpdir(), 'dashboard-files-'))
const dashboardDirectory = join(parent, 'dashboard')
mkdirSync(dashboardDirectory)
writeFileSync(join(dashboardDirectory, 'index.html'), '<p>the page</p>')
writeFileSync(join(dashboardDirectory, 'main-ABCD1234.js'), 'run()')
writeFileSync(join(parent, 'beside.js'), 'secret')
afterAll(() => rmSync(parent, { recursive: true }))

const get = (path: string, headers = {}) => make(undefined, { dashboardDirectory }).app.request(path, { headers })

test('the page needs no credential, is never cached, and may run only its own files', async () => {
  const response = await get('/')
  expect(await response.text()).toBe('<p>the page</p>')
  expect(response.headers.get('cache-control')).toBe('no-store')
  const policy = response.headers.get('content-security-policy')?.split('; ')
  expect(policy).toEqual(expect.arrayContaining(["default-src 'none'", "script-src 'self'", "frame-ancestors 'none'"]))
  expect(policy?.join()).not.toContain('unsafe')
})

test.each([
  ['gzip, br', 'gzip'],
  ['br, gzip;q=0.5', 'gzip'],
  ['gzip;q=0', null],
  ['identity', null],
])('a file with a hash is cached for good, and for "%s" has the encoding %s', async (accepted, encoding) => {
  const response = await get('/assets/main-ABCD1234.js', { 'accept-encoding': accepted })
  expect(await response.text()).toBe('run()')
  expect(response.headers.get('content-encoding')).toBe(encoding)
  expect(response.headers.get('cache-control')).toContain('immutable')
})

test.each(['old-ABCD1234.js', '..%2Fbeside.js', 'index.html', '__proto__'])(
  '/assets/%s is not served',
  async (name) => {
    const response = await get(`/assets/${name}`)
    expect([response.status, await response.text()]).toEqual([404, expect.stringContaining('ROUTE_NOT_FOUND')])
  },
)

test('a program without the files shows the list of endpoints', async () => {
  const response = await make(undefined, { dashboardDirectory: join(parent, 'none') }).app.request('/')
  expect([response.status, await response.text()]).toEqual([200, expect.stringContaining('/v1/database/query')])
})
