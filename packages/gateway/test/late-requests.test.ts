import { once } from 'node:events'
import { createServer, type Server } from 'node:http'
import { type AddressInfo, connect } from 'node:net'
import { expect, test } from '@jest/globals'
import { admitRequest, trackConnections } from '../src/serve/connections.js'

test('a request that arrives behind the last answer of its connection is not carried out', async () => {
  let served = 0
  const server: Server = createServer((_, response) => {
    if (!admitRequest(connections, server, response)) return
    served += 1
    response.end()
  })
  const connections = trackConnections(server, 'connection')
  // Simulates a header timeout that fired while this process was paused and the request waited in the socket.
  server.on('connection', (socket) => void socket.end('HTTP/1.1 408 Request Timeout\r\ncontent-length: 0\r\n\r\n'))
  server.listen(0, '127.0.0.1')
  await once(server, 'listening')
  const client = connect((server.address() as AddressInfo).port, '127.0.0.1')
  client.on('error', () => undefined).resume()
  client.write('POST / HTTP/1.1\r\nhost: test\r\ncontent-length: 0\r\n\r\n')
  await once(client, 'close')
  server.close()
  await once(server, 'close')
  expect(served).toBe(0)
})
