import type { OperationName } from '@dbcluster/protocol'
import { SAMPLE_TRANSFER } from './sample-operations.js'

/** One HTTP request to an endpoint, and the operation that it stands for. */
export interface SampleRequest {
  /** As the description of the API has it: `POST /v1/database/exec`. */
  readonly endpoint: string
  readonly op: OperationName
  readonly method: 'GET' | 'POST' | 'DELETE'
  readonly path: string
  readonly json?: unknown
}

const post = (op: OperationName, name: string, json: unknown): SampleRequest => ({
  endpoint: `POST /v1/database/${name}`,
  op,
  method: 'POST',
  path: `/v1/database/${name}`,
  json,
})
const get = (op: OperationName, path: string): SampleRequest => ({
  endpoint: `GET ${path.split('?')[0]}`,
  op,
  method: 'GET',
  path,
})
const transfer = (op: OperationName, name: string, json: unknown): SampleRequest => ({
  endpoint: `POST /v1/transfers/${name}`,
  op,
  method: 'POST',
  path: `/v1/transfers/${name}`,
  json,
})
const across = (op: OperationName, name: string, json: unknown): SampleRequest => ({
  endpoint: `POST /v1/databases/${name}`,
  op,
  method: 'POST',
  path: `/v1/databases/${name}`,
  json,
})
const libsql = (name: string, json: unknown): SampleRequest => ({
  endpoint: `POST /v1/${name}`,
  op: 'query',
  method: 'POST',
  path: `/v1/${name}`,
  json,
})
const sql = 'CREATE TABLE IF NOT EXISTS attacked (a)'

/** One harmless request to each endpoint; compare their names with `/openapi.json`, so that none is left out. */
export const sampleRequests = (database: string): readonly SampleRequest[] => [
  post('open', 'open', { database }),
  post('create', 'create', { database }),
  post('query', 'query', { database, sql: 'SELECT 1' }),
  post('watch', 'watch', { database, sql: 'SELECT 1', wait_ms: 0 }),
  post('execute', 'exec', { database, sql }),
  post('batch', 'batch', { database, queries: [sql] }),
  post('transaction', 'transaction', { database, queries: [sql] }),
  post('outcome', 'outcome', { database, transaction: 'a'.repeat(32) }),
  post('interact', 'interact', { database, queries: [sql], end: 'commit' }),
  libsql('execute', { stmt: { sql: 'SELECT 1' } }),
  libsql('batch', { batch: { steps: [{ stmt: { sql: 'SELECT 1' } }] } }),
  post('schema', 'schema', { database }),
  post('createTable', 'create-table', { database, schema: sql }),
  post('dropTable', 'drop-table', { database, table_name: 'attacked' }),
  post('hibernate', 'hibernate', { database }),
  post('moveReplica', 'move', { database, to: '12D3KooWnobody' }),
  post('wake', 'wake', { database }),
  get('schema', `/v1/database/schema?database=${database}`),
  get('list', '/v1/database/list'),
  get('status', `/v1/database/status?database=${database}`),
  get('previewErasure', `/v1/database/copies?database=${database}`),
  get('settings', `/v1/database/settings?database=${database}`),
  post('changeSettings', 'settings', { database, labels: { attacked: 'yes' } }),
  get('networkStatus', '/v1/network/status'),
  get('behind', '/v1/databases/behind'),
  across('queryAll', 'query', { sql: 'SELECT 1' }),
  across('changes', 'changes', {}),
  get('diff', `/v1/database/diff?database=${database}&from=${database}`),
  get('usage', `/v1/database/usage?database=${database}`),
  get('databases', '/v1/databases'),
  get('activity', '/v1/activity'),
  get('overview', '/v1/overview'),
  get('replicaMap', '/v1/network/map'),
  { endpoint: 'POST /v1/scrub', op: 'scrub', method: 'POST', path: '/v1/scrub', json: {} },
  get('scrubStatus', '/v1/scrub'),
  { endpoint: 'DELETE /v1/scrub', op: 'cancelScrub', method: 'DELETE', path: '/v1/scrub' },
  get('whoami', '/v1/whoami'),
  {
    endpoint: 'DELETE /v1/database/{name}',
    op: 'delete',
    method: 'DELETE',
    path: `/v1/database/${database}`,
  },
  {
    endpoint: 'POST /v1/keys',
    op: 'createKey',
    method: 'POST',
    path: '/v1/keys',
    json: { hash: `sha256:${'a'.repeat(64)}`, scope: 'admin' },
  },
  { endpoint: 'POST /v1/tokens', op: 'createToken', method: 'POST', path: '/v1/tokens', json: { database } },
  get('listKeys', '/v1/keys'),
  get('export', `/v1/database/export?database=${database}`),
  transfer('export', 'export', { database }),
  {
    endpoint: 'POST /v1/database/import',
    op: 'import',
    method: 'POST',
    path: `/v1/database/import?database=${database}`,
  },
  transfer('import', 'import', { database }),
  transfer('erase', 'erase', { database }),
  transfer('backup', 'backup', { database }),
  transfer('checkBackups', 'check', { database }),
  transfer('restore', 'restore', { database, as: 'attacked' }),
  transfer('branch', 'branch', { database, as: 'branched' }),
  { ...get('history', `/v1/history/${database}`), endpoint: 'GET /v1/history/{database}' },
  { endpoint: 'DELETE /v1/history/{database}', op: 'purgeHistory', method: 'DELETE', path: `/v1/history/${database}` },
  transfer('promote', 'promote', { database, as: 'attacked' }),
  get('jobs', `/v1/jobs?job=${'0'.repeat(32)}`),
  { ...get('previewRestore', `/v1/backups/${database}/preview`), endpoint: 'GET /v1/backups/{database}/preview' },
  get('backups', '/v1/backups'),
  { ...get('backupsOf', `/v1/backups/${database}`), endpoint: 'GET /v1/backups/{database}' },
  {
    endpoint: 'POST /v1/transfers/{transfer}/{at}',
    op: 'writePart',
    method: 'POST',
    path: `/v1/transfers/${SAMPLE_TRANSFER}/0`,
  },
  { ...get('transfer', `/v1/transfers/${SAMPLE_TRANSFER}`), endpoint: 'GET /v1/transfers/{transfer}' },
  { ...get('readPart', `/v1/transfers/${SAMPLE_TRANSFER}/0`), endpoint: 'GET /v1/transfers/{transfer}/{at}' },
  {
    endpoint: 'DELETE /v1/transfers/{transfer}',
    op: 'endTransfer',
    method: 'DELETE',
    path: `/v1/transfers/${SAMPLE_TRANSFER}`,
  },
  { endpoint: 'DELETE /v1/keys/{id}', op: 'revokeKey', method: 'DELETE', path: '/v1/keys/nothing' },
]
