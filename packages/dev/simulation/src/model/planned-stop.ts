/** A stop waits so long for what the leader had committed, and looks this often. */
export const APPLY_MS = 1_000
export const LOOK_MS = 20

/** The end of a run. */
export interface PlannedStop {
  readonly name: string
  readonly run: number
  /** Where the leader's log ended. */
  readonly lastIndex: number
  readonly waitedMs?: number
}
