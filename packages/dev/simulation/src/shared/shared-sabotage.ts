import type { Host, SharedLogEffect, SharedLogEvent } from '@dbcluster/shared-log'

/** What a planted fault may use of its node process. */
export interface SabotagedShell {
  readonly host: Host
  /** Gives the core an event after the present step. */
  dispatch(event: SharedLogEvent): void
}

/** A duty of the shell, of the host, or of the log's table. */
export type Duty =
  | 'check the number'
  | 'count deleted numbers'
  | 'check the base'
  | 'sync the WALs'
  | 'close before a start'
  | 'close before a hold'
  | 'doubt before a vote'
  | 'fetch files'
  | 'take copied voters'
  | 'salvage the log'

/** A fault between the core of shared logs and its shell, in one process. */
export interface SharedSabotage {
  readonly events?: (event: SharedLogEvent, shell: SabotagedShell) => readonly SharedLogEvent[]
  readonly effects?: (effect: SharedLogEffect, shell: SabotagedShell) => readonly SharedLogEffect[]
  /** What the core reads instead of the truth. */
  readonly host?: (host: Host) => Partial<Host>
  readonly skips?: Duty
}
