import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { bodyOf, HttpLine, requestOf } from '../src/throughput/http-line.js'

/** Sends back what it got, in pieces when the path asks for them. */
const server = createServer((request, response) => {
  void request.toArray().then((chunks) => {
    const text = Buffer.concat(chunks).toString()
    if (request.url === '/whole') return void response.end(text)
    response.write(text.slice(0, 5))
    setImmediate(() => response.end(text.slice(5)))
  })
})
let url: URL

beforeAll(async () => {
  await once(server.listen(0, '127.0.0.1'), 'listening')
  url = new URL(`http://127.0.0.1:${(server.address() as AddressInfo).port}`)
})
afterAll(() => void server.close())

test.each(['/whole', '/pieces'])('answers are read to their end, one after the other: %s', async (path) => {
  const line = new HttpLine(url)
  for (const size of [1, 100_000]) {
    const json = { text: 'x'.repeat(size) }
    expect(bodyOf(await line.ask(requestOf(url, path, json)))).toEqual(json)
  }
  line.close()
})

test('an answer that names an error is one, whatever its status', async () => {
  const line = new HttpLine(url)
  await expect(line.ask(requestOf(url, '/whole', { error: 'no such table' }))).rejects.toThrow('no such table')
  line.close()
})
