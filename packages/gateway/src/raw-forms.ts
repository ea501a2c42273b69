import { readPipeline } from '@dbcluster/libsql'
import { LIBSQL_VALUES, singleReadOf, writeSingleRead } from '@dbcluster/libsql/internal'
import { DbClusterError } from '@dbcluster/protocol'
import type { RawForms } from '@dbcluster/protocol/internal'
import { ENDPOINTS } from './endpoints/all.js'
import type { Endpoint } from './endpoints/endpoint.js'
import { parseJson, parseLibsqlJson } from './request/json.js'
import type { Format } from './response/body.js'
import { writeAnswer } from './response/results.js'

const QUERY = ENDPOINTS.find(({ op }) => op === 'query') as Endpoint

const ofApi = (format: Format): RawForms[Format] => ({
  read: (body, database) => Object.assign(QUERY.operation(parseJson(body), format), { database }),
  write: (rows, meta) => writeAnswer(QUERY.respond(rows, format) as Record<string, unknown>, meta, format),
})

/** With these, a node answers the single reads that other nodes and gateways forward as they came. */
export const RAW_FORMS: RawForms = {
  plain: ofApi('plain'),
  tagged: ofApi('tagged'),
  libsql: {
    read: (body, database) => {
      const statement = singleReadOf(readPipeline(parseLibsqlJson(body)))
      if (statement !== undefined) return { op: 'query', database, statement, json: 'arrays' }
      throw new DbClusterError('INVALID_REQUEST', 'a forwarded pipeline is not a single read')
    },
    values: LIBSQL_VALUES,
    write: (rows, meta) => writeSingleRead(rows, meta.durationMs),
  },
}
