/** One query of an application. */
export interface Query {
  readonly id: string
  readonly name: string
  readonly key: string
  /** The value to write; a read has none. */
  readonly value?: number
  /** Virtual time at which nobody waits for it any more. */
  readonly deadlineMs: number
}

/** What became of it, and in which history of its database. A write that failed `sure`ly was applied nowhere, and is repeated unless that `isFinal`. */
export type Reply =
  | { readonly ok: true; readonly value: number | undefined; readonly history: string }
  | { readonly ok: false; readonly sure: boolean; readonly why: string; readonly isFinal?: true }
