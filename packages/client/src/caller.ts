import { DbClusterError, type Operation, type OperationName, timeLimitMs } from '@dbcluster/protocol/client'
import type { Results } from '../generated/operations.js'
import { checkOptions, type OptionNames } from './check-options.js'
import type { AskNodes } from './jobs/ask-nodes.js'
import { fieldsFrom, optionNames } from './options.js'
import { randomId } from './random-id.js'
import { toCamelCase } from './spelling.js'
import type { OperationOf, Transport, TransportAnswer } from './transport.js'

/** Settings that every method takes. */
export interface CallOptions {
  /** Aborting ends the call with `CANCELLED`; a write may have been applied anyway. */
  readonly signal?: AbortSignal
  /** @default 30000, and 60000 for a transaction or batch */
  readonly timeoutMs?: number
  /** Ties log lines together. @default a unique id */
  readonly requestId?: string
}

/** The names of {@link CallOptions}. */
export const CALL_OPTIONS: OptionNames<CallOptions> = { signal: '', timeoutMs: 'timeout', requestId: '' }

/** Only the settings that every method takes, for a call that a method makes on its own. */
export const callOptionsOf = ({ signal, timeoutMs, requestId }: CallOptions): CallOptions => ({
  ...(signal && { signal }),
  ...(timeoutMs !== undefined && { timeoutMs }),
  ...(requestId !== undefined && { requestId }),
})

const TIMEOUT_MAX_MS = 600_000
const REQUEST_ID = /^[\w.:-]{1,128}$/

/** Adds credential, time limit and request id to each operation. */
export class Caller {
  readonly #transport: Transport
  readonly #credential: string | undefined
  /** Request ids begin with it and end with a number: random bits for each take longer than a small request. */
  readonly #id = randomId()
  #requests = 0

  constructor(transport: Transport, credential: string | undefined) {
    this.#transport = transport
    this.#credential = credential
  }

  /** Asks for the steps of one job, each with its own time limit and all with the same request id. */
  steps(requestId = this.#nextId()): AskNodes {
    return async (operation, signal) => (await this.call(operation, { requestId, ...(signal && { signal }) })).result
  }

  /** Sends an operation with the fields that the options set, and returns its result. @param others further names of options @internal */
  async send<O extends keyof Results>(
    operation: OperationOf<O> & { readonly op: O },
    options?: CallOptions,
    others?: OptionNames,
  ): Promise<Results[O]> {
    const op = (operation as Operation).op as O
    checkOptions(op, options, optionNames(op, { ...CALL_OPTIONS, ...others }))
    return this.sendAsIs<O>({ ...operation, ...fieldsFrom<O>(op, options) }, callOptionsOf(options ?? {}))
  }

  /** The same for a method that takes all fields as arguments, and none as options. @internal */
  async sendAsIs<O extends keyof Results>(
    operation: OperationOf<O> & { readonly op: O },
    options?: CallOptions,
  ): Promise<Results[O]> {
    return toCamelCase((await this.call<O>(operation, options)).result)
  }

  /** Returns the response as the transport gives it. @param names all options of the method, if it has more than every method has */
  async call<O extends OperationName>(
    operation: OperationOf<O>,
    options: CallOptions = {},
    names: OptionNames<CallOptions> = CALL_OPTIONS,
  ): Promise<TransportAnswer<O>> {
    checkOptions(operation.op, options, names)
    const { signal, timeoutMs = timeLimitMs(operation.op), requestId = this.#nextId() } = options
    if (!Number.isInteger(timeoutMs) || timeoutMs < 1 || timeoutMs > TIMEOUT_MAX_MS) {
      throw new DbClusterError('INVALID_REQUEST', `timeoutMs is ${timeoutMs}`, {
        hint: `pass whole milliseconds from 1 to ${TIMEOUT_MAX_MS}`,
      })
    }
    if (!REQUEST_ID.test(requestId)) {
      throw new DbClusterError('INVALID_REQUEST', 'the requestId is invalid', {
        hint: 'use 1 to 128 letters, digits and ". : _ -"',
      })
    }
    if (signal?.aborted) {
      throw new DbClusterError('CANCELLED', `${operation.op} was cancelled before it was sent`, {
        requestId,
        cause: signal.reason,
      })
    }
    return this.#transport.call<O>(operation, { credential: this.#credential, signal, timeoutMs, requestId })
  }

  #nextId(): string {
    this.#requests += 1
    return `${this.#id}-${this.#requests}`
  }
}
