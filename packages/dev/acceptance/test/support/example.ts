import { type ChildProcess, execFile, type SpawnOptions, spawn } from 'node:child_process'
import { once } from 'node:events'
import { cpSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { eventually, REPOSITORY, type TestCluster } from '@dbcluster/testkit'

/** `prisma generate` downloads an engine that it does not use, unless it is told of a file. Tests have no such network. */
const NO_DOWNLOAD = { PRISMA_SCHEMA_ENGINE_BINARY: process.execPath }

/** A project of docs/examples as its readers have it: a copy of its own, installed by npm. */
export class Example {
  readonly directory: string
  readonly #environment: NodeJS.ProcessEnv
  #server: ChildProcess | undefined

  private constructor(directory: string, environment: NodeJS.ProcessEnv) {
    this.directory = directory
    this.#environment = environment
  }

  /** Installs it beside a cluster. @param url of the node or gateway that it uses */
  static async install(cluster: TestCluster, name: string, url: string): Promise<Example> {
    const directory = join(cluster.directory, `example-${name}`)
    cpSync(join(REPOSITORY, 'docs/examples', name), directory, { recursive: true })
    const { PATH, HOME, NODE_EXTRA_CA_CERTS } = process.env
    const database = { DATABASE_URL: `${url}/db/${name}/`, DATABASE_TOKEN: cluster.key }
    const api = { DBCLUSTER_URL: url, DBCLUSTER_API_KEY: cluster.key }
    const example = new Example(directory, {
      PATH,
      HOME,
      NODE_EXTRA_CA_CERTS,
      NO_COLOR: '1',
      PORT: '0',
      ...NO_DOWNLOAD,
      ...database,
      ...api,
    })
    await example.#npm(
      'install',
      '--prefer-offline',
      '--no-audit',
      '--no-fund',
      ...(name === 'customers' ? [await packedSdk()] : []),
    )
    return example
  }

  /** Runs it to its end. @returns what it printed @throws Error when it fails */
  run(...args: readonly string[]): Promise<string> {
    return this.#npm('start', '--silent', '--', ...args)
  }

  /** Runs another of its scripts. @returns what it printed */
  runScript(name: string): Promise<string> {
    return this.#npm('run', '--silent', name)
  }

  /** Starts one that serves. @returns its address, as it prints it */
  async serve(): Promise<string> {
    this.#server = spawn('npm', ['start', '--silent'], { ...this.#options, detached: true })
    const output = outputOf(this.#server)
    return eventually(`${this.directory} prints its address`, () => /http:\/\/\S+:\d+\//.exec(output())?.[0])
  }

  /** Ends its server, and what that has started. */
  stop(): void {
    if (this.#server?.pid !== undefined && this.#server.exitCode === null) process.kill(-this.#server.pid, 'SIGKILL')
  }

  async #npm(...args: readonly string[]): Promise<string> {
    const child = spawn('npm', args, this.#options)
    const output = outputOf(child)
    const [code] = await once(child, 'close')
    if (code !== 0) throw new Error(`npm ${args.join(' ')} in ${this.directory} failed:\n${output()}`)
    return output()
  }

  get #options(): SpawnOptions {
    return { cwd: this.directory, env: this.#environment, stdio: ['ignore', 'pipe', 'pipe'] }
  }
}

/** The file that `npm run pack:client` names. */
const packedSdk = async (): Promise<string> => {
  const { stdout } = await promisify(execFile)('npm', ['run', 'pack:client'], { cwd: REPOSITORY })
  return /npm install '?(.*\.tgz)/.exec(stdout)?.[1] ?? stdout
}

const outputOf = (child: ChildProcess): (() => string) => {
  let output = ''
  for (const stream of [child.stdout, child.stderr]) {
    stream?.setEncoding('utf8').on('data', (text: string) => {
      output += text
    })
  }
  return () => output
}
