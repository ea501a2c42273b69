import type {
  CancelSignal,
  Operation,
  OperationName,
  OperationResults,
  RawRequest,
  ResultMeta,
} from '@dbcluster/protocol/client'

/** One operation by its name. */
export type OperationOf<O extends OperationName> = Extract<Operation, { readonly op: O }>

/** A statement as it is sent; its values were checked. */
export type WireStatement = OperationOf<'execute'>['statement']

/** Settings of one call. */
export interface TransportCallOptions {
  /** API key or token; the nodes decide what it may do. Absent: the transport's own, if it has one. */
  readonly credential?: string | undefined
  /** Aborting ends the call with `CANCELLED`; a write may have been applied anyway. */
  readonly signal?: CancelSignal | undefined
  /** How long the caller waits, retries included. */
  readonly timeoutMs: number
  /** Ties log lines of client, gateway and nodes together. */
  readonly requestId: string
  /** The HTTP body that a gateway has made the operation from. The result may then be a body too. @internal */
  readonly raw?: RawRequest | undefined
}

/** What a call brings back. */
export interface TransportAnswer<O extends OperationName> {
  readonly result: OperationResults[O]
  readonly meta: ResultMeta
}

/** Whether the transport is connected. */
export type TransportStatus = { readonly ready: true } | { readonly ready: false; readonly reason: string }

/**
 * Sends operations to the nodes. It retries until the call's deadline. It sends a write again only if the error says that
 * the write was not applied.
 */
export interface Transport {
  /** Idempotent; calls connect by themselves. @throws DbClusterError `NODE_UNREACHABLE` when no node answers */
  connect(): Promise<void>
  /** @throws DbClusterError with the code that the node gave, or `NODE_UNREACHABLE`, `TIMEOUT`, `OUTCOME_UNKNOWN`, `CANCELLED` */
  call<O extends OperationName>(operation: OperationOf<O>, options: TransportCallOptions): Promise<TransportAnswer<O>>
  /** Never waits. */
  status(): TransportStatus
  /** Idempotent; calls under way end with `CANCELLED`. */
  close(): Promise<void>
}
