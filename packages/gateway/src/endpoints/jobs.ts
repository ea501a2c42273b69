import { JOB_KINDS, JOB_STATES, LIMITS } from '@dbcluster/protocol'
import { Type } from '@sinclair/typebox'
import { defineEndpoint, type Endpoint } from './endpoint.js'
import { nullable, oneOf } from './fields.js'
import { JobField, TransferOutput } from './transfers.js'

const Job = Type.Object({
  job: Type.String({ description: 'its id' }),
  kind: oneOf([...JOB_KINDS, 'create']),
  app: Type.String(),
  database: Type.String({ description: 'the database that it makes or works on' }),
  source: Type.Optional(Type.String({ description: 'the database that a restore, a branch or a promotion reads' })),
  generation: Type.Optional(Type.Integer({ description: 'of the database when the job began; absent: 1' })),
  digest: Type.Optional(Type.String({ description: 'a hash of its request' })),
  state: oneOf(JOB_STATES),
  started_at: Type.String({ description: 'RFC 3339' }),
  ended_at: nullable('string', { description: 'RFC 3339; null while it runs' }),
  status: TransferOutput,
  error: Type.Optional(
    Type.Object({ code: Type.String(), message: Type.String(), hint: Type.Optional(Type.String()) }),
  ),
})

/** The list of jobs. */
export const jobsEndpoint: Endpoint = defineEndpoint('jobs', {
  summary: 'The jobs that run, then those of the last day; without an id it takes the scope admin',
  input: {
    job: JobField,
    state: Type.Optional(oneOf(JOB_STATES)),
    limit: Type.Optional(Type.Integer({ minimum: 1, maximum: LIMITS.jobsListed, default: LIMITS.jobsListedDefault })),
  },
  output: Type.Object({
    jobs: Type.Array(Job),
    unreachable: Type.Array(Type.String(), { description: 'peer ids of the nodes whose jobs are missing' }),
  }),
})
