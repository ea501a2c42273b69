import { expect, test } from '@jest/globals'
import { createClient } from '../src/index.js'

/** The body of the request that makes a key with these options. */
const bodyOf = async (options: object): Promise<unknown> => {
  let body: unknown
  const fetch: typeof globalThis.fetch = async (_, init) => {
    body = await new Response(init?.body).json()
    return Response.json({ key: { id: 'id' } })
  }
  await createClient({ url: 'http://127.0.0.1:1', apiKey: 'key', fetch }).keys.create(options)
  return body
}

test('a key with a list of databases does not become a key for the whole app', async () => {
  expect(await bodyOf({ databases: ['a', 'b'] })).toMatchObject({ databases: ['a', 'b'] })
})

test('a key can be made without the right to create databases', async () => {
  expect(await bodyOf({ mayCreate: false })).toMatchObject({ may_create: false })
})

test('a key without these options leaves them to the node', async () => {
  expect(await bodyOf({})).toEqual({ hash: expect.any(String), scope: 'write' })
})
