import { LruMap } from '@dbcluster/base'
import { isMismatch } from '../marked-pages.js'
import type { ViewComponents } from '../private-view.js'
import { ViewFailure } from '../view-failure.js'
import { GRACE_MS, type ViewProcess, type ViewScheduler } from '../view-scheduler.js'
import type { CommandJob, CommandResult } from './types.js'

/** The files whose process is remembered. Any other one takes the first free process. */
const HOMES_MAX = 4_096

/** Sends commands to the processes of views: each to the one that has a connection to its file, unless that one is slow. */
export class Commands {
  readonly #scheduler: ViewScheduler
  readonly #homes = new LruMap<ViewProcess>(HOMES_MAX)
  readonly #onDamage: ViewComponents['onDamage']
  /** The commands in progress whose file has not been released. */
  readonly #current = new Set<CommandJob>()

  constructor({ scheduler, onDamage }: ViewComponents) {
    this.#scheduler = scheduler
    this.#onDamage = onDamage
  }

  /** Nothing is tried twice. @throws ViewFailure; the reason of the signal. A command that has begun still runs, without effect */
  run(job: CommandJob, signal?: AbortSignal): Promise<CommandResult> {
    return new Promise((resolve, reject) => {
      const onAbort = (): void => reject(signal?.reason)
      signal?.addEventListener('abort', onAbort)
      void this.#run(job, signal)
        .then(resolve, reject)
        .finally(() => signal?.removeEventListener('abort', onAbort))
    })
  }

  async #run(job: CommandJob, signal: AbortSignal | undefined): Promise<CommandResult> {
    this.#current.add(job)
    try {
      return await this.#send(job, signal)
    } catch (error) {
      if (!isMismatch(error)) throw error
      // After a release, a fold may have changed the file.
      if (!this.#current.has(job)) throw new ViewFailure('moved', 'its file was released')
      this.#onDamage(job.file)
      throw error
    } finally {
      this.#current.delete(job)
    }
  }

  /** Closes the connection to a file. It holds no lock, so nobody waits for that. */
  release(path: string): void {
    for (const job of this.#current) if (job.file.path === path) this.#current.delete(job)
    this.#disconnect(path)
  }

  async #send(job: CommandJob, signal?: AbortSignal): Promise<CommandResult> {
    const [scheduler, { path, tenant }] = [this.#scheduler, job.file]
    const process = await scheduler.acquire({ tenant, path, home: this.#homes.get(path), view: job })
    let timer: NodeJS.Timeout | undefined
    try {
      signal?.throwIfAborted()
      if (this.#homes.peek(path) !== process) this.#disconnect(path)
      this.#homes.set(path, process)
      const running = process.child.channel.request('execute', job)
      process.child.channel.flush()
      let isLate = false
      timer = setTimeout(() => {
        isLate = true
        process.child.killUnless(running, GRACE_MS, () => scheduler.end(process)).catch(() => undefined)
      }, job.limits.timeMs)
      const response = await running
      if (response === undefined) {
        const { isOfStatement, what } = await process.ended
        throw new ViewFailure(isLate ? 'timeout' : isOfStatement ? 'memory' : 'unavailable', `its process ${what}`)
      }
      if (response.hasGrown) scheduler.end(process)
      if (response.type === 'failure') throw new ViewFailure(response.reason, response.message)
      return response.result
    } finally {
      clearTimeout(timer)
      scheduler.release(process)
    }
  }

  #disconnect(path: string): void {
    this.#homes.peek(path)?.child.channel.notify('close', path)
    this.#homes.delete(path)
  }
}
