import { mapInSlices, Slices } from '@dbcluster/base'
import { type Checker, createChecker, DbClusterError, toDbClusterError } from '@dbcluster/protocol'
import type { Static } from '@sinclair/typebox'
import { type AnswerBudget, RequestBudget } from './answer-budget.js'
import { writeBaton } from './baton.js'
import { checkBatch, checkRequest, checkSize } from './check-request.js'
import { cursorEntries } from './cursor.js'
import { isAboutRequest, writeError } from './errors.js'
import type { SqlStream } from './stream.js'
import { writeMessage } from './values.js'
import {
  CursorSchema,
  PipelineSchema,
  V1_SCHEMAS,
  type WireBatch,
  type WirePipeline,
  type WireRequest,
} from './wire.js'

const pipelines = createChecker(PipelineSchema)
const cursors = createChecker(CursorSchema)
const executes = createChecker(V1_SCHEMAS.execute)
const batches = createChecker(V1_SCHEMAS.batch)

/**
 * Checks the body of a pipeline.
 * @throws DbClusterError `INVALID_REQUEST`, also for requests in a wrong order; `REQUEST_TOO_LARGE`
 */
export const readPipeline = (body: unknown): WirePipeline => {
  const pipeline = checked(pipelines, body)
  for (const [at, request] of pipeline.requests.entries()) {
    if (request.type === 'close' && at < pipeline.requests.length - 1) {
      throw new DbClusterError('INVALID_REQUEST', `request ${at} closes the stream, and others follow`, {
        hint: 'send close as the last request',
      })
    }
    checkRequest(request)
  }
  return pipeline
}

/** Checks the body of a request for a cursor. @throws DbClusterError `INVALID_REQUEST` */
export const readCursor = (body: unknown): Static<typeof CursorSchema> => {
  const cursor = checked(cursors, body)
  checkBatch(cursor.batch)
  return cursor
}

/** Checks the body of a request of version 1, whose path names its type. @throws DbClusterError `INVALID_REQUEST` */
export const readV1 = (type: keyof typeof V1_SCHEMAS, body: unknown): WireRequest => {
  const request: WireRequest =
    type === 'execute' ? { type, stmt: checked(executes, body).stmt } : { type, batch: checked(batches, body).batch }
  checkRequest(request)
  return request
}

/** The validator reports a wrong value once for each type that it is not. */
const WRONG_ARGUMENT = /[\w.]*\bargs\.\d+|[\w.]*\bnamed_args\.\d+\.value/

const checked = <T>(checker: Checker<T>, body: unknown): T => {
  checkSize(body)
  try {
    return checker.check(body)
  } catch (cause) {
    const { message } = toDbClusterError(cause)
    const [path] = WRONG_ARGUMENT.exec(message) ?? []
    throw path === undefined
      ? new DbClusterError('INVALID_REQUEST', `the body is not what libSQL clients send: ${message.slice(0, 300)}`, {
          hint: 'see https://github.com/tursodatabase/turso/blob/main/serverless/PROTOCOL.md',
          cause,
        })
      : new DbClusterError('INVALID_REQUEST', `${path} is no value of libSQL's protocol: ${shownAt(body, path)}`, {
          hint: 'send the type null, float with a number in value, integer or text with a string in value, or blob with base64',
          cause,
        })
  }
}

const shownAt = (body: unknown, path: string): string => {
  const value = path.split('.').reduce((at, key) => (at as Record<string, unknown> | undefined)?.[key], body)
  // Only its own fields: what they contain may have any depth.
  const text = JSON.stringify(value, (_, one) => (one !== value && typeof one === 'object' ? null : one))
  return String(text).slice(0, 100)
}

/**
 * Answers requests in order. A failed request has its error as its result, and the others run all the same.
 * @throws DbClusterError where the caller has no access to the database, or has reached a limit
 */
export const answerPipeline = async (stream: SqlStream, requests: readonly WireRequest[]): Promise<unknown> => {
  const results: unknown[] = []
  const budget = new RequestBudget()
  const slices = new Slices()
  for (const request of requests) {
    if (slices.isOver) await slices.next()
    results.push(await answerRequest(stream, request, budget))
  }
  // Clients take a response without a baton for the end of the stream, so an open one has a baton even with nothing to keep.
  const baton = requests.at(-1)?.type === 'close' ? null : writeBaton(await stream.suspend())
  return { baton, base_url: null, results }
}

const answerRequest = async (stream: SqlStream, request: WireRequest, budget: AnswerBudget): Promise<unknown> => {
  try {
    return { type: 'ok', response: await stream.answer(request, budget) }
  } catch (thrown) {
    const error = toDbClusterError(thrown)
    if (!isAboutRequest(error)) return { type: 'error', error: writeError(error) }
    // The client hears nothing of the stream any more.
    await stream.close().catch(() => undefined)
    throw error
  }
}

/**
 * Answers a request of version 1, which has a stream to itself. A transaction that it leaves open is rolled back.
 * @throws DbClusterError why a single statement failed, or why the request could not be run
 * @see https://github.com/tursodatabase/libsql/blob/main/docs/HTTP_V1_SPEC.md
 */
export const answerV1 = async (stream: SqlStream, request: WireRequest): Promise<unknown> => {
  try {
    return { result: (await stream.answer(request)).result }
  } finally {
    // Its error must not hide what the statements did.
    await stream.close().catch(() => undefined)
  }
}

/**
 * Runs a batch and tells what it gave in lines of JSON. The first one has the baton.
 * @throws DbClusterError why the batch could not be run
 */
export const answerCursor = async (stream: SqlStream, batch: WireBatch): Promise<string> => {
  const entries = cursorEntries(batch, await stream.run(batch))
  const first = { baton: writeBaton(await stream.suspend()), base_url: null }
  const last = { type: 'replication_index', replication_index: null }
  return (await mapInSlices([first, ...entries, last], (line) => `${writeMessage(line)}\n`)).join('')
}
