import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { cpSync } from 'node:fs'
import { join } from 'node:path'
import { eventually, REPOSITORY, type TestCluster } from '@dbcluster/testkit'

/** `prisma generate` downloads an engine that it does not use, unless it is told of a file. Tests have no such network. */
const NO_DOWNLOAD = { PRISMA_SCHEMA_ENGINE_BINARY: process.execPath }

/** A project of docs/examples as its readers have it: a copy of its own, installed by npm. */
export class Example {
  readonly directory: string
  readonly #environment: NodeJS.ProcessEnv

  private constructor(directory: string, environment: NodeJS.ProcessEnv) {
    this.directory = directory
    this.#environment = environment
  }

  /** Installs it beside a cluster, which ends what it leaves running. @param url of the node or gateway that it uses */
  static async install(cluster: TestCluster, name: string, url: string): Promise<Example> {
    const directory = join(cluster.directory, `example-${name}`)
    cpSync(join(REPOSITORY, 'docs/examples', name), directory, { recursive: true })
    const { PATH, HOME } = process.env
    const database = { DATABASE_URL: `${url}/db/${name}/`, DATABASE_TOKEN: cluster.key }
    const example = new Example(directory, { PATH, HOME, NO_COLOR: '1', PORT: '0', ...NO_DOWNLOAD, ...database })
    await example.#npm('install', '--prefer-offline', '--no-audit', '--no-fund')
    return example
  }

  /** Runs it to its end. @returns what it printed @throws Error when it fails */
  run(...args: readonly string[]): Promise<string> {
    return this.#npm('start', '--silent', '--', ...args)
  }

  /** Starts one that serves. @returns its address, as it prints it */
  async serve(): Promise<string> {
    const output = outputOf(this.#spawn('start', '--silent'))
    return eventually(`${this.directory} prints its address`, () => /http:\/\/\S+:\d+\//.exec(output())?.[0])
  }

  async #npm(...args: readonly string[]): Promise<string> {
    const child = this.#spawn(...args)
    const output = outputOf(child)
    const [code] = await once(child, 'close')
    if (code !== 0) throw new Error(`npm ${args.join(' ')} in ${this.directory} failed:\n${output()}`)
    return output()
  }

  #spawn(...args: readonly string[]): ChildProcess {
    return spawn('npm', args, { cwd: this.directory, env: this.#environment, stdio: ['ignore', 'pipe', 'pipe'] })
  }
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
