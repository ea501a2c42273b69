import type { OperationName } from '@dbcluster/protocol'

/** What a read-only credential is for. */
export const READS: readonly OperationName[] = [
  'open',
  'query',
  'watch',
  'schema',
  'behind',
  'queryAll',
  'changes',
  'diff',
  'outcome',
  'list',
  'status',
  'settings',
  'wake',
  'networkStatus',
  'export',
  'sync',
  'locate',
  'usage',
  'databases',
  'activity',
  'overview',
  'replicaMap',
  'whoami',
  'createToken',
  // The sample names one job. The list needs the scope admin.
  'jobs',
]

/** What it may ask of a transfer, of which there is none. */
export const READS_OF_TRANSFERS: readonly OperationName[] = ['transfer', 'readPart', 'endTransfer']
