import type { OperationsWith } from '@dbcluster/protocol'
import { DECLARED } from '../../generated/operations.js'
import { deletionEndpoint } from './deletion.js'
import { createEndpoint, type Endpoint } from './endpoint.js'
import { IRREGULAR } from './irregular.js'

const endpointsOf = <O extends OperationsWith<'http'>>(op: O): Endpoint[] => {
  if (op === 'delete') return [deletionEndpoint]
  const endpoint = createEndpoint<O>(op, IRREGULAR[op])
  if (op !== 'schema') return [endpoint]
  return [
    { ...endpoint, method: 'GET', source: 'query' },
    { ...endpoint, operationId: 'postSchema' },
  ]
}

/** The endpoints of all operations that have the trait `http`. */
export const ENDPOINTS: readonly Endpoint[] = (Object.keys(DECLARED) as OperationsWith<'http'>[]).flatMap(endpointsOf)
