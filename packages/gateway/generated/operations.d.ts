// Written by `pnpm generate` from packages/protocol/src/operations. Do not edit.

import type { OperationsWith } from '@dbcluster/protocol'
import type { TObject } from '@sinclair/typebox'

/** The operations whose responses the gateway describes and writes by hand. */
export type Irregular = "execute" | "query" | "batch" | "transaction" | "interact" | "watch" | "createTable" | "dropTable" | "queryAll" | "changes" | "open" | "readPart"

/** `input` has the names and the values of the operation, not yet those of HTTP. */
export declare const DECLARED: {
  readonly [O in OperationsWith<'http'>]: {
    readonly summary: string
    readonly description?: string
    readonly input: TObject
    readonly output: O extends Irregular ? undefined : TObject
  }
}
