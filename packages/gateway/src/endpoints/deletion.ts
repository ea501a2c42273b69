import { DbClusterError } from '@dbcluster/protocol'
import { Type } from '@sinclair/typebox'
import { DECLARED } from '../../generated/operations.js'
import { createEndpoint, type Endpoint } from './endpoint.js'

const erasure = createEndpoint('erase')
const { database: _, ...jobFields } = erasure.input.properties

/** The endpoint of `delete`. With `erase=true`, it begins an erasure. */
export const deletionEndpoint: Endpoint = createEndpoint('delete', {
  moreFields: {
    erase: Type.Optional(Type.Boolean({ description: 'begin an erasure, as POST /v1/transfers/erase does' })),
    ...jobFields,
  },
  adjust: (deletion, { name: database, erase, ...job }, format) => {
    if (erase === true) return erasure.operation({ database, ...job }, format)
    if (Object.keys(job).length === 0) return deletion
    throw new DbClusterError('INVALID_REQUEST', 'a plain deletion takes neither job, repeated nor with_copies', {
      hint: 'add erase=true, or leave them out',
    })
  },
  output: Type.Union([DECLARED.delete.output, erasure.output]),
})
