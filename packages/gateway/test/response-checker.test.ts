import { expect, test } from '@jest/globals'
import { createOpenApi } from '../src/site/openapi.js'
import { ResponseChecker, type SeenResponse } from './support/response-checker.js'

const document = createOpenApi('0')
const checker = new ResponseChecker(document)
const WRITTEN: SeenResponse = {
  ...{ method: 'POST', path: '/v1/database/exec', status: 200, contentType: 'application/json' },
  text: '{"rows_affected":1,"last_insert_id":1}',
}
const TAGGED = 'application/vnd.dbcluster+json'
const ERROR = '{"error":{"code":"CANCELLED","message":"","request_id":"1"}}'

test.each<[string, Partial<SeenResponse>]>([
  ['a result', {}],
  ...[405, 408, 431, 499].map((status): [string, Partial<SeenResponse>] => [String(status), { status, text: ERROR }]),
  ['an error of a path with a value', { method: 'DELETE', path: '/v1/keys/k1', status: 404, text: ERROR }],
  ['a page', { method: 'GET', path: '/docs', contentType: 'text/html', text: '<p>' }],
])('the OpenAPI document allows %s', (_, seen) => {
  expect(checker.mismatchOf({ ...WRITTEN, ...seen })).toBeUndefined()
})

test('each endpoint with a response in JSON has a schema that refuses null', () => {
  for (const [path, methods] of Object.entries(document.paths as Record<string, object>))
    for (const [method, { responses }] of Object.entries(methods))
      if ('application/json' in responses[200].content)
        expect(checker.mismatchOf({ ...WRITTEN, method, path, text: 'null' })).toContain('body must be object')
})

test.each<[string, Partial<SeenResponse>]>([
  ['the endpoint is not listed', { path: '/v1/database/other' }],
  ['the status is not listed', { status: 418 }],
  ['the media type "text/plain" is not listed', { contentType: 'text/plain' }],
  ['the body is not JSON', { text: '{' }],
  ['rows_affected must be integer', { text: '{"rows_affected":"1","last_insert_id":1}' }],
  ["required property 'meta'", { contentType: TAGGED }],
  ["required property 'result'", { path: '/db/users/v1/execute' }],
  ["required property 'error'", { status: 400 }],
])('a mismatch says: %s', (message, seen) => {
  expect(checker.mismatchOf({ ...WRITTEN, ...seen })).toContain(message)
})
