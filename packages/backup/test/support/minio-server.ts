import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, rm } from 'node:fs/promises'
import { homedir, tmpdir } from 'node:os'
import { join } from 'node:path'
import { S3Client } from '../../src/s3/s3-client.js'
import type { S3Config } from '../../src/s3/s3-config.js'
import { answers, freePort } from './swift-server.js'

const USER = { accessKeyId: 'tester', secretAccessKey: 'only-for-tests' }

/** MinIO, which has versions and Object Lock. Undefined where it is not installed; conda-forge has it in `minio-server`. */
export const startMinio = async () => {
  const directory = await mkdtemp(join(tmpdir(), 'dbcluster-minio-'))
  const address = `127.0.0.1:${await freePort()}`
  const env = {
    // `.ci/install-programs` puts it there.
    PATH: `${process.env.PATH}:${join(homedir(), '.cache/dbcluster/minio/bin')}`,
    HOME: directory,
    MINIO_ROOT_USER: USER.accessKeyId,
    MINIO_ROOT_PASSWORD: USER.secretAccessKey,
    MINIO_BROWSER: 'off',
    MINIO_UPDATE: 'off',
  }
  const server = spawn('minio', ['server', '--quiet', '--address', address, join(directory, 'data')], {
    env,
    stdio: 'ignore',
  })
  if (!(await once(server, 'spawn').catch(() => false))) return rm(directory, { recursive: true }).then(() => undefined)
  const endpoint = `http://${address}`
  await answers(`${endpoint}/minio/health/cluster`, ({ ok }) => ok)
  let buckets = 0
  return {
    bucket: async (headers: Record<string, string> = {}): Promise<S3Config> => {
      buckets += 1
      const config = {
        endpoint,
        region: 'us-east-1',
        bucket: `backups-${buckets}`,
        prefix: 'dbcluster',
        pathStyle: true,
        ...USER,
      }
      await new S3Client(config).send({ method: 'PUT', headers }, new AbortController().signal)
      return config
    },
    close: async (): Promise<void> => {
      server.kill('SIGKILL')
      await once(server, 'exit')
      await rm(directory, { recursive: true })
    },
  }
}
