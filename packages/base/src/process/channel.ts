import type { CancelSignal } from '@dbcluster/protocol'
import { type ErrorBody, fromErrorBody, toDbClusterError, toErrorBody } from '@dbcluster/protocol/errors'
import type { Port } from './ports.js'

/** The methods that one side of a channel offers. Each takes at most one argument. */
export type Methods<Api> = { readonly [Name in keyof Api]: (argument: never) => unknown }

/** The side that offers no methods. */
export type NoMethods = Record<never, never>

/** A request that this side is handling. */
export interface IncomingRequest {
  /** The handler may set this. It is called when the sender cancels the request or the channel closes. */
  onCancel?: () => void
}

type ArgumentOf<Method> = Method extends (...given: infer Given) => unknown ? Given[0] : never
type ResultOf<Method> = Method extends (argument: never) => infer Result ? Result : never

/** The implementation of `Api`. A handler may return a promise. An error that it throws goes to the sender. */
export type Handlers<Api> = {
  readonly [Name in keyof Api]: (
    argument: ArgumentOf<Api[Name]>,
    request: IncomingRequest,
  ) => ResultOf<Api[Name]> | Promise<ResultOf<Api[Name]>>
}

const CALL = 0
const RESULT = 1
const ERROR = 2
const CANCEL = 3
/** The id of a call that gets no response. */
const NOTIFICATION = 0

/** Messages are tuples, because encoding the keys of an object costs about as much as a small value. */
type Call = readonly [kind: typeof CALL, id: number, value: unknown, name: string]
type Message =
  | Call
  | readonly [kind: typeof RESULT, id: number, value: unknown]
  | readonly [kind: typeof ERROR, id: number, error: ErrorBody]
  | readonly [kind: typeof CANCEL, id: number]

interface Pending {
  readonly resolve: (value: unknown) => void
  readonly reject: (error: unknown) => void
}

/** While synchronous handlers work through a batch, finished responses wait at most this long for the next one. */
const RESPONSE_DELAY_MAX_MS = 2

/**
 * Typed requests and notifications between two processes, in both directions. `Remote` lists the methods of the other
 * side and `Local` those of this side. Messages arrive in order. Those of one turn of the event loop travel together.
 */
export class Channel<Remote extends Methods<Remote>, Local extends Methods<Local>> {
  /** Resolves when the channel has closed. */
  readonly closed: Promise<void>
  readonly #send: (batch: readonly Message[]) => void
  readonly #handlers: Handlers<Local>
  readonly #pending = new Map<number, Pending>()
  readonly #incoming = new Map<number, IncomingRequest>()
  #queue: Message[] = []
  #flushTimer: NodeJS.Immediate | undefined
  #lastId = 0
  #isClosed = false
  #onClosed = (): void => undefined

  constructor(port: Port, handlers: Handlers<Local>) {
    this.#handlers = handlers
    this.closed = new Promise((resolve) => {
      this.#onClosed = resolve
    })
    this.#send = port({ onBatch: (batch) => this.#receive(batch as readonly Message[]), onEnd: () => this.#end() })
  }

  get isClosed(): boolean {
    return this.#isClosed
  }

  /**
   * Calls a method of the other side.
   * @param signal cancels the request, also on the other side
   * @returns the result; undefined when the request is cancelled or the channel closes first
   * @throws DbClusterError what the handler threw, with its code; `INTERNAL` for any other error
   */
  request<Name extends keyof Remote & string>(
    name: Name,
    value: ArgumentOf<Remote[Name]>,
    signal?: CancelSignal,
  ): Promise<ResultOf<Remote[Name]> | undefined> {
    if (this.#isClosed || signal?.aborted) return Promise.resolve(undefined)
    this.#lastId += 1
    const id = this.#lastId
    const response = new Promise((resolve, reject) => this.#pending.set(id, { resolve, reject }))
    this.#enqueue([CALL, id, value, name])
    if (signal !== undefined) {
      const cancel = (): void => this.#cancel(id)
      const forget = (): void => signal.removeEventListener('abort', cancel)
      signal.addEventListener('abort', cancel, { once: true })
      response.then(forget, forget)
    }
    return response as Promise<ResultOf<Remote[Name]> | undefined>
  }

  /** Calls a method of the other side without a response. The handler must not throw: nobody would catch the error. */
  notify<Name extends keyof Remote & string>(name: Name, value: ArgumentOf<Remote[Name]>): void {
    this.#enqueue([CALL, NOTIFICATION, value, name])
  }

  /** Sends the queued messages now. Call it before this process blocks or exits. */
  flush(): void {
    const batch = this.#queue
    if (batch.length === 0) return
    this.#queue = []
    clearImmediate(this.#flushTimer)
    this.#flushTimer = undefined
    try {
      this.#send(batch)
    } catch {
      for (const message of batch) this.#sendAlone(message)
    }
  }

  /** Sends the queued messages, then ends all open requests of both sides. It does not close the port. Idempotent. */
  close(): void {
    this.flush()
    this.#end()
  }

  #end(): void {
    if (this.#isClosed) return
    this.#isClosed = true
    this.#queue = []
    this.#onClosed()
    for (const id of this.#pending.keys()) take(this.#pending, id)?.resolve(undefined)
    for (const id of this.#incoming.keys()) take(this.#incoming, id)?.onCancel?.()
  }

  #enqueue(message: Message): void {
    if (this.#isClosed) return
    this.#queue.push(message)
    this.#flushTimer ??= setImmediate(() => this.flush())
  }

  /** A message that cannot be encoded fails only its own request. */
  #sendAlone(message: Message): void {
    try {
      this.#send([message])
    } catch (error) {
      const [kind, id] = message
      if (kind === CALL) take(this.#pending, id)?.reject(toDbClusterError(error))
      else this.#enqueue(failure(id, error))
    }
  }

  #cancel(id: number): void {
    const pending = take(this.#pending, id)
    if (pending === undefined) return
    pending.resolve(undefined)
    this.#enqueue([CANCEL, id])
  }

  #receive(batch: readonly Message[]): void {
    let flushedMs = performance.now()
    for (const message of batch) {
      this.#dispatch(message)
      if (this.#queue.length === 0 || performance.now() - flushedMs < RESPONSE_DELAY_MAX_MS) continue
      this.flush()
      flushedMs = performance.now()
    }
    if (this.#flushTimer === undefined) this.flush()
  }

  #dispatch(message: Message): void {
    const id = message[1]
    switch (message[0]) {
      case CALL:
        // The last notifications of a process can arrive after its exit. They still count.
        if (id === NOTIFICATION) this.#call(message, {})
        else if (!this.#isClosed) this.#handle(id, message)
        return
      case RESULT:
        return take(this.#pending, id)?.resolve(message[2])
      case ERROR:
        return take(this.#pending, id)?.reject(fromErrorBody(message[2]))
      case CANCEL:
        return take(this.#incoming, id)?.onCancel?.()
      default:
        throw new Error('the other process runs a program of another release')
    }
  }

  #call(call: Call, request: IncomingRequest): unknown {
    return this.#handlers[call[3] as keyof Local](call[2] as never, request)
  }

  #handle(id: number, call: Call): void {
    const request: IncomingRequest = {}
    try {
      const result = this.#call(call, request)
      // `#receive` flushes the responses of synchronous handlers, unless a flush is scheduled.
      if (!isPromise(result)) return void this.#queue.push([RESULT, id, result])
      this.#incoming.set(id, request)
      result.then(
        (value) => this.#respond(id, [RESULT, id, value]),
        (error) => this.#respond(id, failure(id, error)),
      )
    } catch (error) {
      this.#enqueue(failure(id, error))
    }
  }

  #respond(id: number, response: Message): void {
    if (!this.#incoming.delete(id)) return
    if (this.#incoming.size > 0) return this.#enqueue(response)
    // No other response can join this one, so it does not wait for the end of the turn.
    this.#queue.push(response)
    this.flush()
  }
}

const failure = (id: number, error: unknown): Message => [ERROR, id, toErrorBody(toDbClusterError(error))]

/** By shape, because a promise of Node.js's own modules may come from another realm. */
const isPromise = (value: unknown): value is Promise<unknown> =>
  typeof (value as Promise<unknown> | undefined)?.then === 'function'

const take = <T>(map: Map<number, T>, id: number): T | undefined => {
  const value = map.get(id)
  map.delete(id)
  return value
}
