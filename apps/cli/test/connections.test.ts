import { once } from 'node:events'
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { DbClusterError } from '@dbcluster/protocol'
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals'
import { Command } from 'commander'
import { addKeysCommand } from '../src/commands/keys/keys.js'
import { withNetwork } from '../src/connection/key-connection.js'
import { withFullName } from '../src/connection/operator-line.js'

let directory = ''
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'dbcluster-connections-'))
})
afterEach(() => {
  jest.restoreAllMocks()
  rmSync(directory, { recursive: true })
})

const place = () => ({ directory, clustersFolder: join(directory, 'clusters'), credential: 'key' })

test.each([
  [undefined, 'Bearer key'],
  ['shop', 'Bearer shop:key'],
])('with --app %s, a gateway gets the credential %s, so that it refuses the key of another app', async (app, sent) => {
  const credentials: unknown[] = []
  const server = createServer((request, response) => {
    credentials.push(request.headers.authorization)
    response.setHeader('content-type', 'application/json').end('{"databases":[]}')
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  await withNetwork({ ...place(), dataDir: undefined, url, app }, (ask) => ask({ op: 'list' })).finally(() =>
    server.close(),
  )
  expect(credentials).toEqual([sent])
})

test.each(['draft', 'main'])('an operator learns that %s is the missing one of two databases', (missing) => {
  const error = new DbClusterError('DATABASE_NOT_FOUND', `there is no database "${missing}"`)
  expect(withFullName(error, { database: 'draft', from: 'main' }, 'shop')).toMatchObject({
    message: `there is no database shop_${missing}`,
  })
})

test('`keys rotate` finds the data directory of the service, and warns before tokens end', async () => {
  const write = jest.spyOn(process.stdout, 'write').mockReturnValue(true)
  const [dataDir, serviceConfig] = [join(directory, 'service'), join(directory, 'node.yaml')]
  writeFileSync(serviceConfig, `node:\n  data_dir: ${dataDir}\n`)
  const keys = (...words: readonly string[]) => {
    const program = new Command().exitOverride()
    addKeysCommand(program, { ...place(), serviceConfig })
    return program.parseAsync(['keys', ...words], { from: 'user' })
  }
  await keys('make', '--data-dir', dataDir)
  await keys('rotate', 'cluster', 'prepare')
  expect(readdirSync(join(dataDir, 'keys')).filter((name) => name.startsWith('cluster.key'))).toHaveLength(2)
  await keys('rotate', 'cluster', 'switch')
  expect(write).toHaveBeenLastCalledWith(expect.stringContaining('`finish` ends the tokens'))
})
