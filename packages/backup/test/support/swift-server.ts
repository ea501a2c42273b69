import { type ChildProcess, execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { access, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { type AddressInfo, createServer } from 'node:net'
import { tmpdir, userInfo } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { S3Client } from '../../src/s3/s3-client.js'
import type { S3Config } from '../../src/s3/s3-config.js'
import type { S3Server } from './s3-server.js'

const run = promisify(execFile)
const PROGRAMS = '/usr/bin'
const STORES = ['account', 'container', 'object'] as const
/** Filters of the proxy, in the order of a request, with their settings. */
const FILTERS = {
  catch_errors: '',
  memcache: '',
  listing_formats: '',
  bulk: '',
  s3api: 'location = eu-central-1\nmax_bucket_listing = 10\n',
  tempauth: 'user_test_tester = testing .admin\n',
  slo: '',
  dlo: '',
}

/**
 * OpenStack Swift with its S3 API: a store that people run, which checks signatures and lists 10 objects at a time here.
 * Undefined where it is not installed; Debian has it in `swift-proxy`, `swift-account`, `swift-container`, `swift-object`.
 */
export const startSwift = async (): Promise<S3Server | undefined> => {
  const isInstalled = await access(`${PROGRAMS}/swift-proxy-server`).then(
    () => true,
    () => false,
  )
  if (!isInstalled) return undefined
  const directory = await mkdtemp(join(tmpdir(), 'dbcluster-swift-'))
  await mkdir(join(directory, 'devices', 'disk'), { recursive: true })
  const ports = await Promise.all([...STORES, 'proxy'].map(freePort))
  for (const [at, kind] of STORES.entries()) await makeRing(directory, kind, ports[at] ?? 0)
  const settings = [...STORES.map((kind) => storeSettings(kind)), proxySettings()]
  const processes = await Promise.all(
    [...STORES, 'proxy'].map(async (kind, at) => {
      const file = join(directory, `${kind}-server.conf`)
      await writeFile(file, `${commonSettings(directory, ports[at] ?? 0)}${settings[at]}`)
      return spawn(`${PROGRAMS}/swift-${kind}-server`, [file], { stdio: 'ignore' })
    }),
  )
  const endpoint = `http://127.0.0.1:${ports.at(-1)}`
  await answers(endpoint)
  return { bucket: bucketMaker(endpoint), close: () => stop(processes, directory) }
}

/** A bucket of its own for each call. */
const bucketMaker = (endpoint: string) => {
  let buckets = 0
  return async (): Promise<S3Config> => {
    buckets += 1
    const user = { accessKeyId: 'test:tester', secretAccessKey: 'testing' }
    const where = {
      endpoint,
      region: 'eu-central-1',
      bucket: `backups-${buckets}`,
      prefix: 'dbcluster',
      pathStyle: true,
    }
    const config = { ...where, ...user }
    await new S3Client(config).send({ method: 'PUT' }, new AbortController().signal)
    return config
  }
}

const makeRing = async (directory: string, kind: string, port: number): Promise<void> => {
  const builder = join(directory, `${kind}.builder`)
  // 2^4 partitions, one copy of everything.
  for (const step of [['create', '4', '1', '0'], ['add', `r1z1-127.0.0.1:${port}/disk`, '1'], ['rebalance']])
    await run(`${PROGRAMS}/swift-ring-builder`, [builder, ...step])
}

const commonSettings = (directory: string, port: number): string => `[DEFAULT]
bind_ip = 127.0.0.1
bind_port = ${port}
workers = 0
user = ${userInfo().username}
swift_dir = ${directory}
devices = ${join(directory, 'devices')}
mount_check = false
`

const storeSettings = (kind: string): string => `
[pipeline:main]
pipeline = ${kind}-server
[app:${kind}-server]
use = egg:swift#${kind}
`

const proxySettings = (): string => `
[pipeline:main]
pipeline = ${Object.keys(FILTERS).join(' ')} proxy-server
[app:proxy-server]
use = egg:swift#proxy
account_autocreate = true
${Object.entries(FILTERS)
  .map(([name, settings]) => `[filter:${name}]\nuse = egg:swift#${name}\n${settings}`)
  .join('')}`

export const freePort = async (): Promise<number> => {
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  await new Promise((resolve) => server.close(resolve))
  return port
}

/** Resolves with the first answer of a server that `accepts` takes. */
export const answers = async (url: string, accepts: (answer: Response) => boolean = Boolean): Promise<void> => {
  for (let attempt = 0; attempt < 300; attempt += 1) {
    if (await fetch(url).then(accepts, () => false)) return
    await new Promise((resolve) => setTimeout(resolve, 200))
  }
  throw new Error(`nothing answers at ${url}`)
}

const stop = async (processes: readonly ChildProcess[], directory: string): Promise<void> => {
  const ended = processes.filter(({ exitCode }) => exitCode === null).map((process) => once(process, 'exit'))
  for (const process of processes) process.kill()
  await Promise.all(ended)
  await rm(directory, { recursive: true })
}
