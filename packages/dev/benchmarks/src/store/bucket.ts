import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, rm } from 'node:fs/promises'
import { createServer, request } from 'node:http'
import type { AddressInfo } from 'node:net'
import { homedir, tmpdir } from 'node:os'
import { join } from 'node:path'
import { S3Store } from '@dbcluster/backup'
import { eventually, findPortRanges } from '@dbcluster/testkit'
import { AwsClient } from 'aws4fetch'

const USER = { accessKeyId: 'benchmark', secretAccessKey: 'only-for-benchmarks' } as const

/** A bucket behind a proxy that counts and delays the requests of nodes. */
export interface Bucket {
  /** The settings that give it to a node. */
  readonly sets: readonly string[]
  /** The way past the proxy. */
  readonly direct: S3Store
  /** Added to each request. */
  latencyMs: number
  /** All requests so far but deletions, which S3 does not bill. Each is a verb and a folder: `PUT packs`, `LIST history`. */
  readonly billed: string[]
}

/** MinIO on loopback. */
export interface BucketServer extends AsyncDisposable {
  create(name: string): Promise<Bucket>
}

/** @throws Error if `minio` is neither in the PATH nor where `.ci/install-programs` puts it */
export const startBucketServer = async (): Promise<BucketServer> => {
  const directory = await mkdtemp(join(tmpdir(), 'dbcluster-bench-minio-'))
  const [{ start: port } = { start: 0 }] = await findPortRanges(1, 1)
  const env = {
    ...{ PATH: `${process.env.PATH}:${join(homedir(), '.cache/dbcluster/minio/bin')}`, HOME: directory },
    ...{ MINIO_ROOT_USER: USER.accessKeyId, MINIO_ROOT_PASSWORD: USER.secretAccessKey },
    ...{ MINIO_BROWSER: 'off', MINIO_UPDATE: 'off' },
  }
  const args = ['server', '--quiet', '--address', `127.0.0.1:${port}`, join(directory, 'data')]
  const minio = spawn('minio', args, { env, stdio: 'ignore' })
  await once(minio, 'spawn').catch(async () => {
    await rm(directory, { recursive: true })
    throw new Error('this benchmark needs `minio`; .ci/install-programs installs it')
  })
  const endpoint = `http://127.0.0.1:${port}`
  const signer = new AwsClient({ ...USER, service: 's3', region: 'us-east-1' })
  return {
    create: async (name) => {
      await eventually(
        'MinIO creates a bucket',
        async () => (await signer.fetch(`${endpoint}/${name}`, { method: 'PUT' })).ok,
      )
      const direct = new S3Store({
        ...USER,
        endpoint,
        region: 'us-east-1',
        bucket: name,
        prefix: 'dbcluster',
        pathStyle: true,
      })
      const counter = { latencyMs: 0, billed: [] }
      const sets = [
        `backup.s3_endpoint=http://127.0.0.1:${await startProxy(port, counter)}`,
        `backup.s3_bucket=${name}`,
        `backup.s3_access_key_id=${USER.accessKeyId}`,
        `backup.s3_secret_access_key=${USER.secretAccessKey}`,
      ]
      return Object.assign(counter, { sets, direct })
    },
    [Symbol.asyncDispose]: async () => {
      minio.kill('SIGKILL')
      await once(minio, 'exit')
      await rm(directory, { recursive: true })
    },
  }
}

/** It ends with the process. @returns its port */
const startProxy = async (port: number, counter: Omit<Bucket, 'sets' | 'direct'>): Promise<number> => {
  const server = createServer((incoming, answer) => {
    const { method, url: path = '', headers } = incoming
    const folder = /dbcluster(?:\/|%2F)(\w+)/.exec(path)?.[1]
    if (method !== 'DELETE' && !path.includes('?delete'))
      counter.billed.push(`${path.includes('list-type') ? 'LIST' : method} ${folder ?? 'bucket'}`)
    setTimeout(() => {
      const passedOn = request({ host: '127.0.0.1', port, method, path, headers }, (response) =>
        response.pipe(answer.writeHead(response.statusCode ?? 500, response.headers)),
      )
      incoming.pipe(passedOn.on('error', () => answer.destroy()))
    }, counter.latencyMs)
  })
  await once(server.listen(0, '127.0.0.1').unref(), 'listening')
  return (server.address() as AddressInfo).port
}
