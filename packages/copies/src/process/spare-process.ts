import type { Child } from '@dbcluster/base'
import type { JobMethods, JobParentMethods } from '../jobs.js'

/** How long a process waits for the next job. */
const WAIT_MS = 10_000

export type JobProcess = Child<JobMethods, JobParentMethods>

/** Keeps the process of a finished job for the next job in the same folder. Its start costs far more than a job on a small file. */
export class SpareProcess {
  #kept: { readonly child: JobProcess; readonly folder: string; readonly timer: NodeJS.Timeout } | undefined

  take(folder: string): JobProcess | undefined {
    if (this.#kept?.folder !== folder || this.#kept.child.channel.isClosed) return undefined
    return this.#release()
  }

  /** The process must have closed its files. */
  keep(child: JobProcess, folder: string): void {
    const end = (): void => this.#release()?.kill()
    end()
    child.unref()
    this.#kept = { child, folder, timer: setTimeout(end, WAIT_MS).unref() }
  }

  #release(): JobProcess | undefined {
    const kept = this.#kept
    this.#kept = undefined
    clearTimeout(kept?.timer)
    return kept?.child
  }
}
