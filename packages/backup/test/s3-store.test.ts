import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { bucketUrl } from '../src/s3/s3-config.js'
import { S3Store } from '../src/s3/s3-store.js'
import { idsOf, markStore } from '../src/store/store-identity.js'
import { behavesLikeABackupStore } from './suites/backup-store.js'
import { type S3Server, startS3Server } from './support/s3-server.js'

const signal = new AbortController().signal
let server: S3Server
beforeAll(async () => {
  server = await startS3Server()
})
afterAll(() => server.close())

describe('a bucket', () => {
  behavesLikeABackupStore(async () => new S3Store(await server.bucket()))

  test('keeps its identity', async () => {
    const store = new S3Store(await server.bucket())
    expect(await idsOf(store, signal)).toEqual([])
    await markStore(store, 'a'.repeat(32), signal)
    expect(await idsOf(store, signal)).toEqual(['a'.repeat(32)])
  })

  test('that is missing is named', async () => {
    const store = new S3Store({ ...(await server.bucket()), bucket: 'no-such-bucket' })
    await expect(store.list('', signal)).rejects.toThrow(/s3:\/\/no-such-bucket\/dbcluster\/production.*NoSuchBucket/)
  })

  test('on a machine that does not answer at all is an error with the reason', async () => {
    const closed = createServer()
    await new Promise<void>((resolve) => closed.listen(0, '127.0.0.1', resolve))
    const { port } = closed.address() as AddressInfo
    await new Promise((resolve) => closed.close(resolve))
    const store = new S3Store({ ...(await server.bucket()), endpoint: `http://127.0.0.1:${port}` })
    await expect(store.list('', signal)).rejects.toThrow('ECONNREFUSED')
  })
})

test.each([
  ['https://s3.eu-central-1.amazonaws.com', true, 'https://s3.eu-central-1.amazonaws.com/box/'],
  ['https://s3.eu-central-1.amazonaws.com', false, 'https://box.s3.eu-central-1.amazonaws.com/'],
  ['http://10.0.0.9:9000/', true, 'http://10.0.0.9:9000/box/'],
  ['https://storage.example.com/s3/', true, 'https://storage.example.com/s3/box/'],
])('the bucket of %s with pathStyle=%s is at %s', async (endpoint, pathStyle, url) => {
  expect(bucketUrl({ ...(await server.bucket()), bucket: 'box', endpoint, pathStyle })).toBe(url)
})
