import { createHash } from 'node:crypto'
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { S3Store } from '../src/s3/s3-store.js'
import { readJson, writeJson } from '../src/store/small-entries.js'

const signal = new AbortController().signal
let answer: (request: IncomingMessage, response: ServerResponse, body: Buffer) => unknown
let store: S3Store
/** A store that has learnt nothing about the bucket yet. */
let openStore: () => S3Store
const server = createServer((request, response) => {
  const chunks: Buffer[] = []
  request.on('data', (chunk) => chunks.push(chunk)).on('end', () => answer(request, response, Buffer.concat(chunks)))
})

beforeAll(async () => {
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  const endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  const key = { accessKeyId: 'id', secretAccessKey: 'secret', sessionToken: 'token' }
  openStore = () => new S3Store({ endpoint, region: 'r', bucket: 'box', prefix: '', pathStyle: true, ...key })
  store = openStore()
})
afterAll(() => {
  server.closeAllConnections()
  server.close()
})

const listing = (inner: string): string => `<ListBucketResult>${inner}</ListBucketResult>`
const refusal = (code: string): string => `<Error><Code>${code}</Code></Error>`

const twoParts = async function* (): AsyncGenerator<Uint8Array> {
  yield Buffer.alloc(8 * 1024 * 1024 + 1)
}

const CALLS = {
  write: () => writeJson(store, { key: 'k', value: 1 }, signal),
  'write in parts': () => store.put('k', twoParts(), signal),
  read: () => readJson(store, 'k', signal),
  list: () => store.list('', signal),
  delete: () => store.delete('k', signal),
}

const likeS3: typeof answer = ({ method, url = '' }, response) => {
  if (method === 'PUT') return response.writeHead(200, { etag: '"tag"' }).end()
  if (method === 'DELETE') return response.writeHead(204).end()
  if (url.includes('list-type')) return response.end(listing(''))
  if (url.includes('uploads'))
    return response.end('<InitiateMultipartUploadResult><UploadId>u</UploadId></InitiateMultipartUploadResult>')
  if (method === 'POST') return response.end('<CompleteMultipartUploadResult></CompleteMultipartUploadResult>')
  return response.writeHead(206, { 'content-range': 'bytes 0-1/2' }).end('42')
}

describe.each(Object.entries(CALLS))('a call to %s', (_, call) => {
  test('is repeated after a dropped connection', async () => {
    let requests = 0
    answer = (request, response, body) =>
      ++requests === 1 ? request.socket.destroy() : likeS3(request, response, body)
    await call()
    expect(requests).toBeGreaterThan(1)
  })

  test('fails when a web page answers with the status 200', async () => {
    answer = (_request, response) =>
      response.writeHead(200, { 'content-type': 'text/html', etag: '"page"' }).end('<html>Log in</html>')
    await expect(call()).rejects.toMatchObject({
      code: 'BACKUP_STORE_FAILED',
      message: expect.stringContaining('HTTP 200, text/html'),
    })
  })
})

test('a download that breaks off in the middle is repeated', async () => {
  let requests = 0
  answer = (request, response, body) =>
    ++requests > 1
      ? likeS3(request, response, body)
      : response.writeHead(206, { 'content-length': 2 }).write('4', () => request.socket.destroy())
  expect(await CALLS.read()).toBe(42)
})

test('an object that is replaced between two of its pieces is no mixture of both', async () => {
  let pieces = 0
  answer = (_, response) => {
    response.writeHead(206, { 'content-range': `bytes ${pieces}-${pieces}/2`, etag: `"${pieces}"` }).end('4')
    pieces += 1
  }
  await expect(CALLS.read()).rejects.toMatchObject({
    code: 'BACKUP_STORE_FAILED',
    message: expect.stringContaining('replaced'),
  })
})

test('an upload whose parts were joined is complete, also if that answer was lost', async () => {
  let joins = 0
  answer = (request, response, body) => {
    if (request.method === 'HEAD') return response.writeHead(200, { etag: '"tag-2"' }).end()
    if (request.method !== 'POST' || !request.url?.includes('uploadId')) return likeS3(request, response, body)
    return ++joins === 1 ? request.socket.destroy() : response.writeHead(404).end(refusal('NoSuchUpload'))
  }
  await CALLS['write in parts']()
  expect(joins).toBe(2)
})

test.each([
  ['has no token for the rest', listing('<IsTruncated>true</IsTruncated>')],
  ['repeats a page', listing('<IsTruncated>true</IsTruncated><NextContinuationToken>t</NextContinuationToken>')],
  ['is no complete listing', '<ListBucketResult><Contents><Key>k</Key></Contents>'],
])('a listing is an error if it %s', async (reason, text) => {
  let requests = 0
  answer = (_request, response) => response.end(++requests > 5 ? listing('') : text)
  await expect(CALLS.list()).rejects.toThrow(reason)
})

test('to delete a missing key is no error where the store answers 404; a missing bucket is one', async () => {
  answer = (_request, response) => response.writeHead(404).end(refusal('NoSuchKey'))
  await CALLS.delete()
  answer = (_request, response) => response.writeHead(404).end(refusal('NoSuchBucket'))
  for (const call of [CALLS.delete, CALLS.read]) await expect(call()).rejects.toThrow('NoSuchBucket')
})

test('many entries are deleted one by one where the store lacks DeleteObjects; an entry that it keeps is an error', async () => {
  const deleted: unknown[] = []
  answer = (request, response, body) => {
    if (request.method === 'POST') return response.writeHead(501).end(refusal('NotImplemented'))
    deleted.push(request.url)
    return likeS3(request, response, body)
  }
  await store.deleteAll(['a', 'b'], signal)
  expect(deleted.sort()).toEqual(['/box/a', '/box/b'])
  answer = (_, response) => response.end(`<DeleteResult>${refusal('AccessDenied')}</DeleteResult>`)
  await expect(store.deleteAll(['a'], signal)).rejects.toThrow('AccessDenied')
})

test('requests are counted by their kind, with their repetitions', async () => {
  const before = store.requests
  answer = (_, response) => {
    answer = likeS3
    response.writeHead(503).end(refusal('SlowDown'))
  }
  for (const call of Object.values(CALLS)) await call()
  const added = Object.entries(store.requests).map(([kind, count]) => [kind, count - before[kind as 'put']])
  expect(Object.fromEntries(added)).toEqual({ put: 6, get: 1, list: 1, delete: 1 })
})

test('each upload has its checksum and the session token, and both are signed', async () => {
  const seen: unknown[] = []
  answer = (request, response, body) => {
    const { 'content-md5': md5, 'x-amz-security-token': token, authorization = '' } = request.headers
    const isSigned = /content-md5;.*x-amz-security-token/.test(authorization)
    if (request.method === 'PUT') seen.push([md5 === createHash('md5').update(body).digest('base64'), token, isSigned])
    likeS3(request, response, body)
  }
  await CALLS.write()
  await CALLS['write in parts']()
  expect(seen).toEqual(Array(3).fill([true, 'token', true]))
})

test('keys keep their numeric entities and CDATA, behind the spaces of a slow answer', async () => {
  const keys = ['a&#47;b&#x2D;c', '<![CDATA[d]]>'].map((key) => `<Contents><Key>${key}</Key></Contents>`)
  answer = (_request, response) => response.end(` \n<?xml version="1.0"?>${listing(keys.join(''))}`)
  expect((await CALLS.list()).map(({ key }) => key)).toEqual(['a/b-c', 'd'])
})

describe('a store that names versions, and answers their listing with 501', () => {
  const likeR2 =
    (versioning: string): typeof answer =>
    ({ method, url = '' }, response) => {
      if (method === 'PUT') return response.writeHead(200, { etag: '"tag"', 'x-amz-version-id': '7e5f' }).end()
      if (url.includes('versioning'))
        return response.end(`<VersioningConfiguration>${versioning}</VersioningConfiguration>`)
      return response.writeHead(501).end(refusal('NotImplemented'))
    }
  const written = async (): Promise<S3Store> => {
    const bucket = openStore()
    await writeJson(bucket, { key: 'k', value: 1 }, signal)
    return bucket
  }

  test('has nothing to erase, and gets that request once', async () => {
    answer = likeR2('')
    const bucket = await written()
    for (const folder of ['f', 'g']) {
      expect(await bucket.eraseDeleted(folder, 0, signal)).toEqual({ count: 0 })
      await writeJson(bucket, { key: 'k', value: 1 }, signal)
    }
    expect(bucket.requests.list).toBe(1)
  })

  test('reports no versioning', async () => {
    answer = likeR2('')
    expect(await (await written()).protection(signal)).toEqual({ hasVersions: false, hasObjectLock: false })
  })

  test('fails an erasure if it says that versioning is on', async () => {
    answer = likeR2('<Status>Enabled</Status>')
    await expect((await written()).eraseDeleted('f', 0, signal)).rejects.toThrow('NotImplemented')
  })
})

test('versions are erased one by one where the store refuses DeleteObjects, and a locked one keeps its marker', async () => {
  const entry = (kind: string, key: string, id: string): string =>
    `<${kind}><Key>f/${key}</Key><VersionId>${id}</VersionId><IsLatest>${kind === 'DeleteMarker'}</IsLatest><LastModified>2026-01-01T00:00:00Z</LastModified></${kind}>`
  const versions = ['free', 'gone', 'locked'].map((key) => entry('DeleteMarker', key, '2') + entry('Version', key, '1'))
  const deleted: string[] = []
  answer = ({ method, url = '' }, response) => {
    if (method === 'POST') return response.writeHead(400).end(refusal('NotImplemented'))
    if (url.includes('versioning'))
      return response.end('<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>')
    if (method === 'GET') return response.end(`<ListVersionsResult>${versions.join('')}</ListVersionsResult>`)
    if (url.includes('locked')) return response.writeHead(403).end(refusal('RetentionPolicyNotMet'))
    if (url.endsWith('gone?versionId=1')) return response.writeHead(404).end(refusal('NoSuchVersion'))
    deleted.push(url.replace('/box/f/', ''))
    return response.writeHead(204).end()
  }
  const kept = await openStore().eraseDeleted('f', Number.POSITIVE_INFINITY, signal)
  expect(kept).toEqual({ count: 1, reason: 'RetentionPolicyNotMet' })
  expect(deleted.sort()).toEqual(['free?versionId=1', 'free?versionId=2', 'gone?versionId=2'])
})

describe('a versioned bucket of Google Cloud Storage', () => {
  const day = (number: number): string => `2026-01-0${number}T00:00:00.000Z`
  /** Serves two generations on each page. @returns the generations that are left, as `key#generation` */
  const likeGoogle = (versioning: number): (() => string[]) => {
    let objects = [
      { key: 'f/deleted', generation: '1', ended: day(2) },
      { key: 'f/lately', generation: '2', ended: day(2) },
      { key: 'f/lately', generation: '3', ended: day(8) },
      { key: 'f/replaced', generation: '4', ended: day(3) },
      { key: 'f/replaced', generation: '5', ended: '' },
    ]
    answer = ({ method, url = '' }, response) => {
      const { pathname, searchParams: query } = new URL(url, 'http://bucket')
      response.setHeader('x-guploader-uploadid', 'id')
      if (query.has('versioning') && versioning !== 200) return response.writeHead(403).end(refusal('AccessDenied'))
      if (query.has('versioning'))
        return response.end('<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>')
      if (method === 'POST') return response.writeHead(400).end(refusal('NotImplemented'))
      if (method === 'DELETE') {
        // Without `generation`, the present object is deleted, and stays as an old version.
        const named = objects.filter(({ key }) => `/box/${key}` === pathname)
        if (!query.has('generation')) for (const one of named) one.ended ||= day(9)
        objects = objects.filter((one) => !named.includes(one) || one.generation !== query.get('generation'))
        return response.writeHead(204).end()
      }
      const after = `${query.get('marker') ?? ''}#${query.get('generation-marker') ?? '~'}`
      const rest = objects.filter(({ key, generation }) => `${key}#${generation}` > after)
      const versions = rest.slice(0, 2).map(({ key, generation, ended }) => {
        const state = `<IsLatest>${!ended}</IsLatest>${ended && `<DeletedTime>${ended}</DeletedTime>`}`
        return `<Version><Key>${key}</Key><Generation>${generation}</Generation>${state}<LastModified>${day(1)}</LastModified></Version>`
      })
      const next = `<NextMarker>${rest[1]?.key}</NextMarker><NextGenerationMarker>${rest[1]?.generation}</NextGenerationMarker>`
      return response.end(
        listing(`<IsTruncated>${rest.length > 2}</IsTruncated>${rest.length > 2 ? next : ''}${versions.join('')}`),
      )
    }
    return () => objects.map(({ key, generation, ended }) => `${key}#${generation}${ended && ' old'}`)
  }

  test.each([200, 403])('loses its old generations, if the request for its versioning gives %i', async (status) => {
    const [left, bucket] = [likeGoogle(status), openStore()]
    expect(await bucket.eraseDeleted('f', Date.parse(day(5)), signal)).toEqual({ count: 0 })
    expect(left()).toEqual(['f/lately#3 old', 'f/replaced#5'])
    expect(await bucket.eraseDeleted('f', Number.POSITIVE_INFINITY, signal)).toEqual({ count: 0 })
    expect(left()).toEqual(['f/replaced#5'])
  })

  test('is told apart from a store that lists its present objects instead of their versions', async () => {
    answer = ({ url = '' }, response) =>
      url.includes('versioning')
        ? response.end('<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>')
        : response.end(listing('<Contents><Key>f/a</Key></Contents>'))
    await expect(openStore().eraseDeleted('f', 0, signal)).rejects.toThrow('no complete listing of versions')
  })
})

test('a key that may not see versions erases nothing, which is an error once the bucket has shown one', async () => {
  answer = ({ method }, response) =>
    method === 'PUT'
      ? response.writeHead(200, { etag: '"tag"', 'x-amz-version-id': 'v1' }).end()
      : response.writeHead(403).end(refusal('AccessDenied'))
  expect(await store.eraseDeleted('f', 0, signal)).toEqual({ count: 0 })
  await CALLS.write()
  await expect(store.eraseDeleted('f', 0, signal)).rejects.toThrow('s3:ListBucketVersions')
})
