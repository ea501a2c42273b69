import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { REPOSITORY } from '@dbcluster/testkit'
import type { Config } from '@libsql/client'

const PROGRAM = `
let client
process.on('disconnect', () => process.exit()).on('message', async ({ config, method, args }) => {
  try {
    client ??= require('@libsql/client').createClient(config)
    const result = await client[method](...args)
    process.send({ rows: result?.rows?.map((row) => Array.from(row)) })
  } catch (error) {
    process.send({ error: error.message })
  }
})`

/** The stock libSQL client with an embedded replica. It has its own process, because it blocks its thread while it waits. One call at a time. */
export class EmbeddedClient {
  readonly #config: Config
  #process: ChildProcess | undefined

  constructor(config: Config) {
    this.#config = config
  }

  async sync(): Promise<void> {
    await this.call('sync')
  }

  execute(sql: string): Promise<unknown[][]> {
    return this.call('execute', sql)
  }

  /** Calls a method of the client. A process is started if there is none. @returns the rows of the result */
  async call(method: string, ...args: unknown[]): Promise<unknown[][]> {
    const cwd = join(REPOSITORY, 'packages/dev/acceptance')
    this.#process ??= spawn(process.execPath, ['-e', PROGRAM], {
      cwd,
      serialization: 'advanced',
      stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
    })
    const child = this.#process
    const { rows = [], error } = await new Promise<{ rows?: unknown[][]; error?: string }>((resolve) => {
      const onExit = (): void => resolve({ error: 'the process of the client has ended' })
      child.once('exit', onExit).once('message', (message: object) => {
        child.off('exit', onExit)
        resolve(message)
      })
      child.send({ config: this.#config, method, args }, (failure) => failure && onExit())
    })
    if (error !== undefined) throw new Error(error)
    return rows
  }

  /** The next call opens the same file again. */
  async kill(): Promise<void> {
    const child = this.#process
    this.#process = undefined
    if (child?.kill('SIGKILL') === true) await once(child, 'exit')
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.kill()
  }
}
