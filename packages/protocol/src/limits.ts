/** Every bound of the wire and of tenants' requests, in one table. Bytes and milliseconds throughout. */
export const LIMITS = {
  /** Longest app name; it never contains `_` (spec: names). */
  appNameChars: 32,
  /** Longest database name as the app knows it. */
  databaseNameChars: 64,
  /** Names that wait for the restore of a network. They fit into one frame. */
  reservedNames: 200_000,
  /** Databases that one credential may name. */
  databasesPerKey: 1_000,
  /** Databases on one page of a list. */
  databasesPerPage: 1_000,
  /** Writes on one page of a history. */
  historyPage: 1_000,
  /** The same if the caller names no limit. */
  historyPageDefault: 100,
  /** Jobs in one list, at most and by default. */
  jobsListed: 1_000,
  jobsListedDefault: 100,
  /** Databases that a capacity plan may be for. */
  plannedDatabases: 10_000_000,
  /** Size of one of them. */
  plannedSizeBytes: 2 ** 40,
  /** Earlier Raft addresses that a database's record keeps for each node. The oldest is dropped first. */
  formerAddresses: 64,
  /** Longest `owner` of a sign-up. */
  ownerChars: 256,
  /** Labels of one database. */
  labels: 16,
  /** Longest key of a label. */
  labelKeyChars: 63,
  /** Longest text of a label. */
  labelValueChars: 128,
  /** Valid API keys of one app. */
  keysPerApp: 10_000,
  /** Ended keys of one app that stay in its list. Beyond that, a new key with a name or a database takes the record of one. */
  endedKeysKept: 1_000,
  /** Records of one app's keys, beyond which it gets only keys that can take the record of an ended one. */
  keyRecordsPerApp: 100_000,
  /** Longest name of a key. */
  keyNameChars: 128,
  /** Lifetime of a token for one database, at most and by default. */
  tokenLifeMs: 24 * 3_600_000,
  tokenLifeDefaultMs: 15 * 60_000,
  /** Tables that one token may name. */
  tablesPerToken: 100,
  /** Longest SQL text of one statement. */
  sqlBytes: 1024 * 1024,
  /** Its words, values and signs. A larger limit on its length raises this one in proportion. */
  sqlTokens: 200_000,
  /** SQLite's own default bound on bound parameters (https://sqlite.org/limits.html, SQLITE_MAX_VARIABLE_NUMBER). */
  parameters: 32_766,
  /** Tokens that the uses of generated columns may add to one write. SQLite takes tens of MiB to compile them. */
  generatedTokens: 1_000_000,
  /** Tables, indexes, views and triggers of one database. */
  schemaObjects: 10_000,
  /** The length of their definitions together. */
  schemaChars: 8 * 1024 * 1024,
  /** Statements in one batch or transaction. */
  statementsPerRequest: 10_000,
  /** Arguments of all those statements together. */
  argumentsPerRequest: 250_000,
  /** Requests and steps of one libSQL pipeline, and statements of one sequence. Each statement may have its own BEGIN and COMMIT. */
  libsqlSteps: 30_000,
  /** Body of one gateway request, unless configured. */
  requestBytes: 8 * 1024 * 1024,
  /** What it may be configured to: the request has to fit into a frame once it is CBOR. */
  requestMaxBytes: 20 * 1024 * 1024,
  /** Rows of one result; a larger one is an error that names this bound. */
  resultRows: 100_000,
  /** Values of one result. A larger limit on its rows raises this one in proportion. */
  resultValues: 2_000_000,
  /** Encoded result of one request. */
  resultBytes: 16 * 1024 * 1024,
  /** One part of a file that travels between a node and its caller; only the last one is shorter. */
  partBytes: 1024 * 1024,
  /** One frame on a request stream. */
  frameBytes: 24 * 1024 * 1024,
  /** One gossip message; larger ones are split or fetched directly. */
  gossipBytes: 256 * 1024,
  /** Members of a network; every acceptor holds every name's decree. */
  rosterMembers: 64,
  /** Shared logs on one node. Each may be awake beside `database.max_awake` replicas, with a pair of ports. */
  sharedLogsPerNode: 16,
  /** Replicas of one database. */
  replicationFactor: 15,
  /** Time a query may take, waking included. */
  queryTimeoutMs: 30_000,
  /** Time a transaction may take. */
  transactionTimeoutMs: 60_000,
  /** Patterns in `match` of a list, and in its `exclude`. */
  listPatterns: 32,
  /** Sources of earlier copies that a name remembers; the oldest are forgotten. */
  earlierSources: 32,
  /** An idempotency key. */
  idempotencyKeyChars: 256,
  /** How long a database remembers an idempotency key. */
  idempotencyKeyMs: 24 * 3_600_000,
  /** The idempotency keys of a database with a `max_size` may take this much besides, or that size if it is larger. */
  idempotencyKeysBytes: 64 * 1024 * 1024,
  /** Live queries that wait at one node. One app gets half at most. */
  streamsPerNode: 10_000,
  /** Unanswered requests of one peer on a libp2p protocol of live queries. The limit of streams comes first. */
  waitingRequests: 20_000,
  /** Time between the comments of a waiting event stream. Common proxies close a connection after 55 or 60 silent seconds. */
  streamKeepAliveMs: 45_000,
  /** The statement of a live query, with its arguments. */
  streamStatementBytes: 64 * 1024,
  /** The longest wait of one request for a live query. Each request costs processor time, so it is long. */
  streamWaitMs: 540_000,
  /** The id of an event of a live query. */
  eventIdChars: 512,
  /** Times one request may be passed on from node to node. */
  forwardHops: 2,
} as const
