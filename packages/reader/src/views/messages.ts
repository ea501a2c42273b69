import type { PoolMethods } from '../process/pool-process.js'
import type { CommandJob, CommandResult } from './commands/types.js'
import type { Mark } from './marked-pages.js'
import type { ViewJob, ViewResult, ViewSource, ViewStep } from './types.js'
import type { ViewFailureReason } from './view-failure.js'

/** A job for the view with this id, which the parent chooses. */
export interface ViewRequest {
  readonly id: string
  readonly job: ViewJob
  /** Builds the view first: from the file at a mark, or as it is now, and the steps that have changed the view so far. */
  readonly build?: {
    readonly source: ViewSource
    readonly mark: Mark | undefined
    readonly history: readonly ViewStep[]
  }
}

/** A `ViewFailure` on its way to the parent. */
export interface Failed {
  readonly type: 'failure'
  readonly reason: ViewFailureReason
  readonly message: string
  readonly step: number | undefined
}

/** `unknown`: the process has evicted the view. After a `failure`, it has closed the view. */
export type ViewResponse =
  | { readonly type: 'result'; readonly result: ViewResult; readonly mark: Mark; readonly buildMs: number }
  | Failed
  | { readonly type: 'unknown' }

/** The methods of a process that holds views. */
export interface ViewMethods extends PoolMethods {
  /** `hasGrown`: WebAssembly never returns memory, so the parent should end the process. */
  run(request: ViewRequest): ViewResponse & { readonly hasGrown: boolean }
  /** Its connection stays, and `close` takes the path of the file. */
  execute(
    job: CommandJob,
  ): ({ readonly type: 'result'; readonly result: CommandResult } | Failed) & { readonly hasGrown: boolean }
}
