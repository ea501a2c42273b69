import { LIBSQL_VALUES, readPipeline, singleStatementOf, writeSingleRead, writeSingleValues } from '@dbcluster/libsql'
import type { RawForms } from '@dbcluster/protocol'
import { DbClusterError } from '@dbcluster/protocol'
import { ENDPOINTS } from './endpoints/all.js'
import type { Endpoint } from './endpoints/endpoint.js'
import { parseJson, parseLibsqlJson } from './request/json.js'
import type { Format } from './response/body.js'
import { writeAnswer } from './response/results.js'

const endpointOf = (name: string): Endpoint => ENDPOINTS.find(({ op }) => op === name) as Endpoint
const API = { query: endpointOf('query'), execute: endpointOf('execute') } as const

const ofApi = (format: Format): RawForms[Format] => ({
  read: (body, { op, database }) => Object.assign(API[op].operation(parseJson(body), format), { database }),
  write: (rows, meta) => writeAnswer(API.query.respond(rows, format) as Record<string, unknown>, meta, format),
  written: (result, meta) => writeAnswer(API.execute.respond(result, format) as Record<string, unknown>, meta, format),
})

/** With these, a node answers the single statements that other nodes and gateways forward as they came. */
export const RAW_FORMS: RawForms = {
  plain: ofApi('plain'),
  tagged: ofApi('tagged'),
  libsql: {
    read: (body, { op, database }) => {
      const statement = singleStatementOf(readPipeline(parseLibsqlJson(body)))
      if (statement === undefined)
        throw new DbClusterError('INVALID_REQUEST', 'a forwarded pipeline is not a single statement')
      return op === 'query' ? { op, database, statement, json: 'arrays' } : { op, database, statement }
    },
    values: LIBSQL_VALUES,
    write: (rows, meta) => writeSingleRead(rows, meta.durationMs),
    written: (result, meta) => writeSingleValues(result, meta.durationMs),
  },
}
