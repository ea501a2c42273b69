import { LIMITS } from '@dbcluster/protocol'
import { Type } from '@sinclair/typebox'
import { toStatement } from '../request/statements.js'
import { EVENTS_TYPE } from '../response/event-stream.js'
import { defineEndpoint, type Endpoint } from './endpoint.js'
import { QUERY_FIELDS } from './statements.js'

/** The input of a live query. `serveWatch` serves it, because its response is a stream. */
export const watchEndpoint: Endpoint = {
  ...defineEndpoint('watch', {
    summary: 'Follow a read: an event for its result, and one for each change of it',
    input: {
      ...QUERY_FIELDS,
      peek: Type.Optional(Type.Boolean({ description: 'without effect: a live query always peeks' })),
      cursor: Type.Optional(
        Type.String({
          minLength: 1,
          maxLength: 1_024,
          description: 'a column whose values rise; :after is bound to the last value sent, so each event has new rows',
        }),
      ),
      wait_ms: Type.Optional(
        Type.Integer({
          minimum: 0,
          maximum: LIMITS.streamWaitMs,
          description: 'the response ends after its first result, or without one after this time at the latest',
        }),
      ),
    },
    output: Type.String({
      description:
        'server-sent events. A message has an id for the header Last-Event-ID, and the response of a query as its data. An event "error" has the body of an error response, and ends the stream',
    }),
    operation: ({ database, sql, args, consistency, cursor, wait_ms }) => ({
      database,
      statement: toStatement({ sql, args }, ''),
      ...(consistency && { consistency }),
      ...(cursor !== undefined && { cursor }),
      ...(wait_ms !== undefined && { waitMs: wait_ms }),
    }),
  }),
  responseTypes: [EVENTS_TYPE],
}
