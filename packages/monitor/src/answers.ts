import type { MonitorOperation, MonitorResults, Principal } from '@dbcluster/protocol'

/** Who asks. The caller has checked the scope, and the right to the database that the operation names. */
export interface MonitorRequest {
  readonly principal: Principal
}

/** The functions that answer some operations, by name. */
export type Answers<O extends MonitorOperation['op'] = MonitorOperation['op']> = {
  readonly [K in O]: (
    operation: Extract<MonitorOperation, { readonly op: K }>,
    request: MonitorRequest,
  ) => Promise<MonitorResults[K]>
}
