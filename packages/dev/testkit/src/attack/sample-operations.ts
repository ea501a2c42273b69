import type { Operation, OperationName } from '@dbcluster/protocol'

const statement = { sql: 'SELECT 1' }
const write = { sql: 'CREATE TABLE IF NOT EXISTS attacked (a)' }

/** Of no node that exists. */
export const SAMPLE_TRANSFER = `12D3KooWnobody-${'a'.repeat(32)}`

/** One harmless operation of each kind on a database: total, so that a new kind is tried by every attack on all of them. */
export const sampleOperations = (
  database: string,
): { readonly [O in OperationName]: Extract<Operation, { readonly op: O }> } => ({
  open: { op: 'open', database },
  query: { op: 'query', database, statement },
  execute: { op: 'execute', database, statement: write },
  batch: { op: 'batch', database, statements: [write] },
  transaction: { op: 'transaction', database, statements: [write] },
  interact: { op: 'interact', database, statements: [write], end: 'commit' },
  schema: { op: 'schema', database },
  createTable: { op: 'createTable', database, schema: write.sql },
  dropTable: { op: 'dropTable', database, table: 'attacked' },
  list: { op: 'list' },
  status: { op: 'status', database },
  hibernate: { op: 'hibernate', database },
  wake: { op: 'wake', database },
  delete: { op: 'delete', database },
  settings: { op: 'settings', database },
  changeSettings: { op: 'changeSettings', database, labels: { attacked: 'yes' } },
  networkStatus: { op: 'networkStatus' },
  inventory: { op: 'inventory' },
  locate: { op: 'locate', database },
  setReplication: { op: 'setReplication', database, replicationFactor: 1 },
  recover: { op: 'recover', database },
  backup: { op: 'backup', database },
  restore: { op: 'restore', database, as: 'attacked' },
  restoreNetwork: { op: 'restoreNetwork' },
  backups: { op: 'backups' },
  backupsOf: { op: 'backupsOf', database },
  checkBackups: { op: 'checkBackups', database },
  history: { op: 'history', database },
  purgeHistory: { op: 'purgeHistory', database },
  shipHistory: { op: 'shipHistory', database },
  branch: { op: 'branch', database, as: 'branched' },
  moveReplica: { op: 'moveReplica', database, to: '12D3KooWnobody' },
  drainNode: { op: 'drainNode', peerId: '12D3KooWnobody', on: true },
  forgetNode: { op: 'forgetNode', peerId: '12D3KooWnobody' },
  recoverNetwork: { op: 'recoverNetwork' },
  export: { op: 'export', database, format: 'sqlite' },
  import: { op: 'import', database },
  writePart: { op: 'writePart', transfer: SAMPLE_TRANSFER, at: 0, bytes: new Uint8Array() },
  transfer: { op: 'transfer', transfer: SAMPLE_TRANSFER },
  readPart: { op: 'readPart', transfer: SAMPLE_TRANSFER, at: 0 },
  endTransfer: { op: 'endTransfer', transfer: SAMPLE_TRANSFER },
  createKey: { op: 'createKey', hash: `sha256:${'a'.repeat(64)}`, scope: 'admin' },
  usage: { op: 'usage', database },
  databases: { op: 'databases' },
  activity: { op: 'activity', period: 'hour' },
  overview: { op: 'overview' },
  replicaMap: { op: 'replicaMap' },
  capacity: { op: 'capacity' },
  whoami: { op: 'whoami' },
  listKeys: { op: 'listKeys' },
  revokeKey: { op: 'revokeKey', id: 'nothing' },
})
