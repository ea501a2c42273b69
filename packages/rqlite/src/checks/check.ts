import type { Lab } from './lab.js'

/** What one check found. */
export interface CheckResult {
  readonly name: string
  /** `failed`: a node must not run. `warning`: it runs, with the limit that the message names. */
  readonly status: 'ok' | 'warning' | 'failed'
  readonly message: string
  /** What to do; absent if the status is `ok`. */
  readonly hint?: string
}

/** A difference that puts no data at risk. */
interface Warning {
  readonly warning: string
}

/** One assumption about rqlited, and how to test it. */
export interface Check {
  readonly name: string
  /** The assumption, as a sentence. */
  readonly assumes: string
  /** Whether data is at risk if the assumption is wrong. If not, a failure is only a warning. */
  readonly protectsData: boolean
  /**
   * @returns a text if the binary differs in a way that dbcluster handles
   * @throws Error that says what happened instead
   */
  readonly run: (lab: Lab) => Promise<string | Warning | undefined>
}
