import { createChecker, DbClusterError, toDbClusterError } from '@dbcluster/protocol'
import type { SqlPlanner } from '@dbcluster/sql'
import pLimit, { type LimitFunction } from 'p-limit'
import { AnswerBudget, type Hold } from './answer-budget.js'
import { checkRequest, checkSize } from './check-request.js'
import { type CursorEntry, cursorEntries } from './cursor.js'
import { writeError } from './errors.js'
import type { Executor } from './executor.js'
import { writeInSlices } from './long-message.js'
import { SqlStream } from './stream.js'
import { StoredTexts } from './texts.js'
import { writeMessage } from './values.js'
import { RequestSchema, SocketMessageSchema, type SocketRequest, type WireRequest } from './wire.js'

/** Streams of one socket, and its cursors. */
const OPEN_MAX = 1_000
/** Entries of a cursor that travel at once, whatever the client asks for. */
const ENTRIES_MAX = 10_000

/** What a session works with. */
export interface SocketSessionComponents {
  readonly planner: SqlPlanner
  /** Runs statements as the owner of the credential. */
  readonly executorFor: (credential: string | undefined) => Executor
  /** @throws DbClusterError when the credential is worth nothing */
  readonly verify: (credential: string | undefined) => Promise<void>
  readonly send: (message: string) => void
  /** Closes the socket after a refused `hello`. */
  readonly onRefused: () => void
  /** Counts rows that wait for the client, beside the socket's own budget. */
  readonly hold: Hold
}

interface OpenStream {
  readonly stream: SqlStream
  /** Runs the requests of the stream in order. */
  readonly queue: LimitFunction
  /** The executor of the request that is running. A `hello` changes it for later requests. */
  readonly current: { executor: Executor }
}

/** Rows that count for the budget until they are freed. */
interface Charged<T> {
  readonly value: T
  readonly free: () => void
}

interface Cursor {
  readonly stream: number
  readonly entries: Promise<Charged<readonly CursorEntry[]>>
  at: number
}

const messages = createChecker(SocketMessageSchema)
const requests = createChecker(RequestSchema)

/** The conversation with a libSQL client over one WebSocket. Requests of one stream run in order, those of several side by side. */
export class SocketSession {
  readonly #components: SocketSessionComponents
  readonly #texts = new StoredTexts()
  readonly #streams = new Map<number, OpenStream>()
  readonly #cursors = new Map<number, Cursor>()
  readonly #budget: AnswerBudget
  readonly #credential: string | undefined
  readonly #unanswered = new Set<Promise<void>>()
  #executor: Executor
  #isClosed = false
  /** Each message waits for the last `hello` before it. After a refusal, all are ignored. */
  #isWelcome: Promise<boolean> = Promise.resolve(true)

  /** @param credential of the HTTP request that opened the socket; the client can send another one */
  constructor(components: SocketSessionComponents, credential: string | undefined) {
    this.#components = components
    this.#credential = credential
    this.#budget = new AnswerBudget(components.hold)
    this.#executor = components.executorFor(credential)
  }

  /** Answers a message. @throws DbClusterError `INVALID_REQUEST` for what is no message: the socket has to be closed */
  async receive(text: string): Promise<void> {
    const message = messages.check(parse(text))
    if (message.type === 'hello') {
      this.#isWelcome = this.#hello(message.jwt ?? this.#credential)
      await this.#isWelcome
      return
    }
    const { request_id, request } = message
    if (!(await this.#isWelcome) || this.#isClosed) return
    const sent = this.#answered(request).then((answer) => this.#sendAnswer({ request_id, ...answer }))
    this.#unanswered.add(sent)
    await sent.finally(() => this.#unanswered.delete(sent))
  }

  /** Rolls back what is open, and ignores further messages. */
  async close(): Promise<void> {
    this.#isClosed = true
    const streams = [...this.#streams.keys()]
    await Promise.allSettled(streams.map((id) => this.#closeStream(id)))
  }

  async #hello(credential: string | undefined): Promise<boolean> {
    if (!(await this.#isWelcome) || this.#isClosed) return false
    try {
      await this.#components.verify(credential)
      this.#executor = this.#components.executorFor(credential)
      this.#send({ type: 'hello_ok' })
      return true
    } catch (error) {
      // Clients read nothing after this error, and must learn the outcome of their earlier writes.
      await Promise.allSettled(this.#unanswered)
      this.#send({ type: 'hello_error', error: writeError(toDbClusterError(error)) })
      this.#components.onRefused()
      await this.close()
      return false
    }
  }

  async #answered(request: SocketRequest): Promise<object> {
    try {
      return { type: 'response_ok', response: { type: request.type, ...(await this.#answer(request)) } }
    } catch (error) {
      return { type: 'response_error', error: writeError(toDbClusterError(error)) }
    }
  }

  /** Everything that the order of messages decides happens before the first `await`. */
  #answer(request: SocketRequest): Promise<object | undefined> | object | undefined {
    const { type, stream_id: stream = 0, cursor_id: cursor = 0 } = request
    switch (type) {
      case 'open_stream':
        return this.#openStream(stream)
      case 'close_stream':
        return this.#closeStream(stream)
      case 'open_cursor':
        return this.#openCursor(stream, cursor, request)
      case 'fetch_cursor':
        return this.#fetch(cursor, request.max_count ?? ENTRIES_MAX)
      case 'close_cursor':
        return this.#closeCursor(cursor)
      case 'store_sql':
        this.#texts.store(request.sql_id ?? 0, request.sql ?? '')
        return undefined
      case 'close_sql':
        this.#texts.delete(request.sql_id ?? 0)
        return undefined
      default: {
        const checked = this.#checked(request)
        // The answer is sent in the same turn of the event loop, or it holds back other reads.
        return this.#inTurn(stream, (open) => open.answer(checked, this.#budget)).then(({ value, free }) => {
          free()
          return value
        })
      }
    }
  }

  #checked(request: unknown): WireRequest {
    checkSize(request)
    const checked = requests.check(request)
    checkRequest(checked)
    return this.#texts.resolve(checked)
  }

  #openStream(id: number): undefined {
    // A new stream that replaced it would run the rest of its transaction in autocommit.
    if (this.#streams.has(id)) {
      throw new DbClusterError('INVALID_VALUE', `stream ${id} is open already`, { hint: 'choose another stream_id' })
    }
    checkRoom(this.#streams, 'streams')
    const current = { executor: this.#executor }
    const executor: Executor = {
      each: (statements) => current.executor.each(statements),
      together: (statements, foreignKeys) => current.executor.together(statements, foreignKeys),
      interact: (interaction) => current.executor.interact(interaction),
    }
    const stream = new SqlStream({ executor, planner: this.#components.planner })
    this.#streams.set(id, { stream, current, queue: pLimit(1) })
  }

  async #closeStream(id: number): Promise<undefined> {
    if (!this.#streams.has(id)) return
    for (const [cursor, { stream }] of this.#cursors) if (stream === id) this.#closeCursor(cursor)
    const closed = this.#inTurn(id, (stream) => stream.close())
    this.#streams.delete(id)
    await closed
  }

  async #openCursor(stream: number, id: number, request: object): Promise<undefined> {
    const checked = this.#checked({ ...request, type: 'batch' })
    if (checked.type !== 'batch') return
    const { batch } = checked
    this.#closeCursor(id)
    checkRoom(this.#cursors, 'cursors')
    const entries = this.#inTurn(stream, async (open) => cursorEntries(batch, await open.run(batch, this.#budget)))
    this.#cursors.set(id, { stream, entries, at: 0 })
    await entries
  }

  #closeCursor(id: number): undefined {
    // An error has been sent as the answer to the request that opened it.
    void this.#cursors.get(id)?.entries.then(
      ({ free }) => free(),
      () => undefined,
    )
    this.#cursors.delete(id)
  }

  async #fetch(id: number, count: number): Promise<object> {
    const cursor = this.#cursors.get(id)
    if (cursor === undefined) throw new DbClusterError('INVALID_VALUE', `there is no cursor ${id}`)
    const { value: all } = await cursor.entries
    const entries = all.slice(cursor.at, cursor.at + Math.min(count, ENTRIES_MAX))
    cursor.at += entries.length
    return { entries, done: cursor.at >= all.length }
  }

  #inTurn<T>(id: number, work: (stream: SqlStream) => Promise<T>): Promise<Charged<T>> {
    const open = this.#streams.get(id)
    if (open === undefined) throw new DbClusterError('INVALID_VALUE', `there is no stream ${id}`)
    const { stream } = open
    const executor = this.#executor
    return open.queue(async () => {
      open.current.executor = executor
      try {
        return { value: await work(stream), free: stream.takeCharges() }
      } catch (error) {
        stream.takeCharges()()
        throw error
      }
    })
  }

  #sendAnswer(message: object): Promise<void> | void {
    const text = writeInSlices(message)
    if (typeof text === 'string') return this.#components.send(text)
    this.#budget.occupy(text)
    return text.then((long) => this.#components.send(long))
  }

  #send(message: object): void {
    this.#components.send(writeMessage(message))
  }
}

const checkRoom = (open: ReadonlyMap<number, unknown>, what: string): void => {
  if (open.size < OPEN_MAX) return
  throw new DbClusterError('OVERLOADED', `${OPEN_MAX} ${what} are open on this socket, which is the limit`, {
    hint: `close ${what} that you no longer need`,
  })
}

const parse = (text: string): unknown => {
  try {
    return JSON.parse(text)
  } catch (cause) {
    throw new DbClusterError('INVALID_REQUEST', 'a message is not JSON', { cause })
  }
}
