import { DbClusterError } from '@dbcluster/protocol'
import { expect, test } from '@jest/globals'
import { checkDensity } from '../src/request/json-density.js'
import { make, post } from './support/make.js'

const listOf = (item: string) => `[${Array(100_000).fill(item)}]`
const PATHS = ['/v1/database/query', '/db/users/v2/pipeline']

test.each(PATHS)('%s refuses a flood of empty objects before it parses them', async (path) => {
  const { app, transport } = make()
  const response = await app.request(path, post(`${listOf('{}')} and no JSON`))
  expect([response.status, transport.calls]).toEqual([413, []])
})

test.each(PATHS)('%s parses many values only for a known credential', async (path) => {
  const { app, transport } = make(() => Promise.reject(new DbClusterError('UNAUTHENTICATED', 'unknown key')))
  const response = await app.request(path, post(`${listOf('{"$real":1}')} and no JSON`))
  expect([response.status, transport.calls.map(({ operation }) => operation.op)]).toEqual([401, ['whoami']])
})

test('a document inside a string counts as one value', () => {
  expect(checkDensity(JSON.stringify({ args: [listOf('{"":"\\\\"}'), listOf('{}')] }))).toBe(false)
})
