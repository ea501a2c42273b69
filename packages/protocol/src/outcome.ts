/** Asks what has become of an open transaction. It changes nothing, and wakes no database. Needs level 5. */
export interface OutcomeOperation {
  readonly op: 'outcome'
  readonly database: string
  /** Any name that the transaction has had. */
  readonly transaction: string
}

/** What has become of an open transaction. */
export interface OutcomeResult {
  /** `open`: no commit has arrived, but one may be on its way. `unknown`: only the data can show it. */
  readonly outcome: 'open' | 'committed' | 'rolled_back' | 'unknown'
}
