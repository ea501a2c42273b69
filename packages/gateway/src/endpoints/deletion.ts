import { checkDatabaseName, DbClusterError } from '@dbcluster/protocol'
import { Type } from '@sinclair/typebox'
import { defineEndpoint, type Endpoint } from './endpoint.js'
import { DatabaseField } from './fields.js'
import { JOB_FIELDS, TransferOutput } from './transfers.js'

const Deleted = Type.Object({
  deleted: Type.Literal(true),
  keys: Type.Optional(
    Type.Array(Type.Object({ id: Type.String(), name: Type.Optional(Type.String()) }), {
      description: 'the keys that still open the name; absent if there are none',
    }),
  ),
})

const erasure = defineEndpoint('erase', {
  summary:
    'Begin to erase a database, also a deleted one: replicas, quarantine, backups, history, and its name in keys',
  input: { database: DatabaseField, ...JOB_FIELDS },
  output: TransferOutput,
})

const deletion = defineEndpoint('delete', {
  summary: 'Delete a database with all its rows, on every node',
  input: {
    name: DatabaseField,
    erase: Type.Optional(Type.Boolean({ description: 'begin an erasure, as POST /v1/transfers/erase does' })),
    ...JOB_FIELDS,
  },
  output: Type.Union([Deleted, TransferOutput]),
  operation: ({ name, erase, job, repeated }) => {
    if (erase !== true && (job ?? repeated) !== undefined)
      throw new DbClusterError('INVALID_REQUEST', 'a plain deletion is no job, so it takes neither job nor repeated', {
        hint: 'add erase=true, or leave them out',
      })
    return { database: checkDatabaseName(name) }
  },
})

const deletionOrErasure: Endpoint = {
  ...deletion,
  operation: (input, format) => {
    const checked = deletion.operation(input, format)
    const { name: database, erase, ...job } = input as { readonly name: string; readonly erase?: boolean }
    return erase === true ? erasure.operation({ database, ...job }, format) : checked
  },
}

/** Endpoints that end a database. */
export const deletionEndpoints: readonly Endpoint[] = [deletionOrErasure, erasure]
