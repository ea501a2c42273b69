// Written by `pnpm generate` from packages/protocol/src/operations. Do not edit.

const OutcomeResult = { outcome: { type: "string", enum: ["open", "committed", "rolled_back", "unknown"], description: "`open`: no commit has arrived, but one may be on its way. `unknown`: only the data can show it." } }

const TableSchema = {
  name: { type: "string" },
  columns: { type: "array", items: { type: "string" } },
  sql: { type: "string", description: "The CREATE statement that defines the table or view." },
  type: { type: "string", enum: ["table", "view"] },
}

const SchemaChange = {
  type: { type: "string", enum: ["table", "index", "view", "trigger"] },
  name: { type: "string" },
  change: { type: "string", enum: ["added", "removed", "changed"], description: "`added` means that the object exists only in `database`, and `removed` that it exists only in `from`." },
  lines: { type: "array", items: { type: "string" }, description: "A diff of the CREATE statement, with one line per column. A line begins with `+` (only in `database`), `-` (only in `from`), or a space." },
}

const SchemaDiff = {
  changes: {
    type: "array",
    items: { type: "object", properties: SchemaChange, required: ["type", "name", "change", "lines"] },
    description: "The differences, with tables first, and then sorted by name. Empty if the schemas are the same.",
  },
  original_changed: {
    type: "boolean",
    description: "Whether `from` has had a write since `database` was branched from it, also through other branches. Absent: it is no branch of `from`, or is older than release 0.5.0.",
  },
  original_deleted: { type: "boolean", description: "Present if `database` stems from an earlier, deleted database of the name `from`. The present one may belong to another customer." },
}

const SchemaGroup = {
  state: {
    type: "string",
    enum: ["behind", "different", "ahead", "unknown"],
    description: "`behind`: they lack a migration. `ahead`: they have all, and more. `different`: they have the same migrations, and other definitions. `unknown`: the template was deleted, or no node has read one of the two schemas yet.",
  },
  template: { type: "string", description: "Their template. If they lack only migrations of that template's own template, it is the latter." },
  missing: { type: ["array", "null"], items: { type: "string" }, description: "The first 100 migrations that they lack. Null if the names could not be read now." },
  count: { type: "integer" },
  databases: { type: "array", items: { type: "string" }, description: "Sorted." },
}

const BehindResult = {
  counts: {
    type: "object",
    properties: { up_to_date: { type: "integer" }, behind: { type: "integer" }, different: { type: "integer" }, ahead: { type: "integer" }, unknown: { type: "integer" }, without_template: { type: "integer" } },
    required: ["up_to_date", "behind", "different", "ahead", "unknown", "without_template"],
    description: "Each database is in one of these. `without_template` includes the templates themselves.",
  },
  templates: { type: "array", items: { type: "string" }, description: "The templates that they were compared with, sorted." },
  migrated_last_minute: { type: "integer", description: "How many of those that are up to date became so in the last minute: the pace of a running migration." },
  groups: {
    type: "array",
    items: { type: "object", properties: SchemaGroup, required: ["state", "template", "missing", "count", "databases"] },
    description: "The databases that are not up to date: the 1,000 largest groups.",
  },
}

const KeyInfo = {
  id: { type: "string", description: "The key's id. In the full API key, the id stands between `dbc_` and the secret." },
  name: { type: "string", description: "The key's label, if it has a label." },
  database: { type: "string", description: "The database that the key is tied to, if any. Deleting this database revokes the key." },
  app: { type: "string", description: "The key's app. Empty for a key that is defined only in configuration files." },
  scope: { type: ["string", "null"], enum: ["read", "write", "admin", null], description: "What a credential may do. `write` includes `read`, and `admin` includes both." },
  databases: { type: ["array", "null"], items: { type: "string" }, description: "The databases that the key may access. Null means all databases of the app." },
  may_create: { type: "boolean" },
  expires_at: { type: ["string", "null"], format: "date-time", description: "The expiry time (RFC 3339). Null if the key never expires." },
  created_at: { type: ["string", "null"], format: "date-time", description: "The creation time (RFC 3339). Null for a key that is defined only in configuration files." },
  created_by: { type: "string" },
  revoked: { type: "boolean", description: "True if the key was revoked, either directly or by the deletion of its database." },
}

const CreateResult = {
  database: { type: "string" },
  created: { type: "boolean", description: "False: an earlier call with the same `owner` and arguments has made it, and this one has left it as it is." },
  key: { type: "object", properties: KeyInfo, required: ["id", "app", "scope", "databases", "may_create", "expires_at", "created_at", "created_by", "revoked"], description: "The key that was asked for." },
}

const ReplicaStatus = {
  peer_id: { type: "string" },
  status: { type: "string", description: "`active`, `stopped` (asleep), `starting`, `failed`, `lost`; `unreachable` when its node does not answer." },
  size_bytes: { type: ["integer", "null"], description: "What it takes on disk, its log and snapshots included." },
  last_query: { type: ["string", "null"], format: "date-time", description: "RFC 3339. Null also when the node has served no query since its start." },
  last_operation: { type: ["string", "null"], description: "What that query was: `execute`, `query`, …" },
  in_flight: { type: ["integer", "null"], description: "The operations in progress." },
  awake_because: { type: ["string", "null"], description: "Why it does not agree to sleep. Null also when it sleeps, or would." },
  write_stuck: { type: "boolean", description: "Present while it has been applying one write for over 30 s. Later writes wait for that one." },
  http_port: { type: "integer", description: "Both ports are 0 for a replica that has never run." },
  raft_port: { type: "integer" },
  leader: { type: "boolean" },
  damage: { type: "string", description: "Present while it is known to be damaged: what is wrong. With the status `lost` it is being replaced; otherwise it is kept." },
  differs: { type: "boolean", description: "Present while the replicas differ, and no majority agrees." },
  page_log: {
    type: "object",
    properties: { generation: { type: "integer" }, size_bytes: { type: "integer" }, last_sync: { type: "string", format: "date-time", description: "RFC 3339." } },
    required: ["generation", "size_bytes", "last_sync"],
    description: "Present if its node has the log of pages from which embedded replicas sync.",
  },
}

const MoveStatus = { from: { type: "string", description: "The peer id of the node that the replica leaves." }, to: { type: "string", description: "The peer id of the node that gets it." } }

const Settings = {
  hibernation_timeout: { type: ["string", "null"], examples: ["30s"], description: "Idle time before the database sleeps, such as `30s`; 0 keeps it awake. Null: the default of the nodes." },
  max_size: { type: ["integer", "null"], title: "bytes", description: "Bytes that rows and indexes may take; 0 for no limit. A change also takes `10MiB`. Null: the default of the nodes." },
  read_only: { type: "boolean", description: "Writes, imports and restores fail with `DATABASE_READ_ONLY`." },
  protected: { type: "boolean", description: "A deletion or replacement fails with `DATABASE_PROTECTED`." },
  integer_arguments: { type: "boolean", description: "A libSQL client's 42 is bound as an INTEGER, and not as 42.0." },
  expires_at: {
    type: ["string", "null"],
    examples: ["2030-01-31T12:00:00.000Z"],
    description: "When the nodes delete the database, as ISO 8601. A change also takes a duration from now, such as `2d`. Null: never.",
  },
  labels: { type: "object", properties: {}, additionalProperties: { type: "string" }, description: "In a change, labels that are not named stay. Null removes one, or all." },
}

const DatabaseStatusResult = {
  database: { type: "string", description: "In a status the app's own name, in an inventory the full one: `myapp_users`." },
  status: { type: "string", enum: ["creating", "active", "hibernating", "waking", "unavailable"], description: "Statuses that users see." },
  summary: { type: "string", description: "For people: `1 of 3 replicas up`." },
  replicas_up: { type: "integer" },
  replicas_missing: { type: "integer", description: "Those that are lost, failed or out of reach, or not there at all: above 0 somebody should look." },
  replication_factor: { type: "integer", description: "How many replicas it should have." },
  awake_because: { type: ["string", "null"], description: "Why it does not sleep; null when it sleeps." },
  replicas: {
    type: "array",
    items: { type: "object", properties: ReplicaStatus, required: ["peer_id", "status", "size_bytes", "last_query", "last_operation", "in_flight", "awake_because", "http_port", "raft_port", "leader"] },
  },
  cluster_id: { type: "string" },
  rqlite_version: { type: "string" },
  moving: { type: "object", properties: MoveStatus, required: ["from", "to"], description: "Present while the balancer or an operator moves one of its replicas." },
  settings: { type: "object", properties: Settings, required: ["hibernation_timeout", "max_size", "read_only", "protected", "integer_arguments", "expires_at", "labels"] },
  size_limit_bytes: { type: ["integer", "null"], description: "The `max_size` that applies, its own or that of the nodes. Null: it has no limit." },
}

const SettingsResult = {
  hibernation_timeout: { type: ["string", "null"], examples: ["30s"], description: "Idle time before the database sleeps, such as `30s`; 0 keeps it awake. Null: the default of the nodes." },
  max_size: { type: ["integer", "null"], title: "bytes", description: "Bytes that rows and indexes may take; 0 for no limit. A change also takes `10MiB`. Null: the default of the nodes." },
  read_only: { type: "boolean", description: "Writes, imports and restores fail with `DATABASE_READ_ONLY`." },
  protected: { type: "boolean", description: "A deletion or replacement fails with `DATABASE_PROTECTED`." },
  integer_arguments: { type: "boolean", description: "A libSQL client's 42 is bound as an INTEGER, and not as 42.0." },
  expires_at: {
    type: ["string", "null"],
    examples: ["2030-01-31T12:00:00.000Z"],
    description: "When the nodes delete the database, as ISO 8601. A change also takes a duration from now, such as `2d`. Null: never.",
  },
  labels: { type: "object", properties: {}, additionalProperties: { type: "string" }, description: "In a change, labels that are not named stay. Null removes one, or all." },
  database: { type: "string" },
}

const DeleteResult = {
  deleted: { type: "boolean", const: true },
  keys: {
    type: "array",
    items: {
      type: "object",
      properties: { name: { type: "string", description: "The key's label, if it has a label." }, id: { type: "string", description: "The key's id. In the full API key, the id stands between `dbc_` and the secret." } },
      required: ["id"],
    },
    description: "The valid keys whose lists have the name. They can open the next database of this name. Absent: there are none.",
  },
}

const OrphanRows = { table: { type: "string" }, parent: { type: "string", description: "The table that they refer to." }, rows: { type: "integer" } }

const CopyPosition = {
  recovery: { type: "integer", description: "How often an operator had recovered the database from a single replica. Each recovery begins a new lineage." },
  index: { type: "integer", description: "The replica had applied the Raft log up to this index." },
  estimated: { type: "boolean", const: true, description: "The replica had crashed, so `index` is the end of its log. It may have applied less." },
}

const BackupInfo = {
  taken_at: { type: "string", description: "RFC 3339, by the clock of the node that made it." },
  stored_bytes: { type: "integer", description: "What it takes in the store, compressed." },
  generation: { type: "integer", description: "Rises when the database is deleted or replaced." },
  position: { type: "object", properties: CopyPosition, required: ["recovery", "index"], description: "Absent: the backup names none." },
  image: { type: "boolean", const: true, description: "It is exactly the state at its position, so the history can be replayed on it." },
  empty: { type: "boolean", const: true, description: "The generation had never had a table when it was copied." },
  damaged: { type: "boolean", const: true, description: "Only in lists: its record cannot be read, or is that of another backup. A check also reads the file." },
  quarantine: {
    type: "object",
    properties: { peer_id: { type: "string" }, rank: { type: "integer", description: "0: of the leader, which had everything." } },
    required: ["peer_id", "rank"],
    description: "Absent: it is in the store. Else a node still has the replica of the database that was deleted or replaced then.",
  },
}

const Reached = {
  position: { type: "string", description: "The database holds all writes up to this one. Absent: the backup names none." },
  time: { type: "string", description: "RFC 3339: when the source held this state." },
}

const ErasureReport = {
  keys: { type: "array", items: { type: "string" }, description: "Ids of the keys out of whose lists it has taken the name." },
  copies: {
    type: "array",
    items: {
      type: "object",
      properties: { database: { type: "string" }, deleted: { type: "boolean", description: "It was deleted, so only its backups and its replicas in quarantine have the rows." } },
      required: ["database", "deleted"],
    },
    description: "Branches, restored copies and their copies, sorted by name: the first 1,000. They still have rows of the database.",
  },
  erased_copies: { type: "array", items: { type: "string" }, description: "With `with_copies`: the first 1,000 copies that it has erased too. The other lists then cover them as well." },
  other_networks: { type: "array", items: { type: "string" }, description: "Ids of other networks that have backups of this name in the store." },
  pending_nodes: {
    type: "array",
    items: { type: "object", properties: { peer_id: { type: "string" }, name: { type: "string" } }, required: ["peer_id", "name"] },
    description: "The nodes that have not erased it yet. Each does so by itself when it can.",
  },
}

const DamagedBackup = { taken_at: { type: "string", description: "RFC 3339." }, reason: { type: "string", description: "For people." } }

const BackupFailure = { peer_id: { type: "string" }, node: { type: "string", description: "The name of the node, or its peer id if it has none." }, reason: { type: "string", description: "For people." } }

const TransferStatus = {
  left_out: { type: "array", items: { type: "string" }, description: "Internal tables of the file that the import left out, such as `_cf_KV`." },
  orphans: { type: "array", items: { type: "object", properties: OrphanRows, required: ["table", "parent", "rows"] }, description: "The import has kept these rows, as SQLite does." },
  notes: { type: "array", items: { type: "string" }, description: "One line for each guess about a text file, and for each kind of value that may surprise." },
  transfer: { type: "string", description: "Names the job and its node, for requests that poll or cancel it." },
  job: { type: "string", description: "The id of its job. Absent: the caller may not see it, or the SDK reports its own progress." },
  phase: {
    type: "string",
    enum: ["copying", "writing", "ready", "receiving", "loading", "checking", "storing", "fetching", "replicating", "erasing", "done"],
    description: "The step that the job is in. The last is `done`, or `ready` for an export.",
  },
  bytes: { type: ["integer", "null"], description: "Size of the file, or how much of it is done; null while that is not known." },
  progress: { type: "number", description: "How much of this phase is done, from 0 to 1; absent where nobody can tell." },
  tables: { type: "integer", description: "What an import or a restore has brought, once it is `done`." },
  rows: { type: "integer" },
  backup: {
    type: "object",
    properties: BackupInfo,
    required: ["taken_at", "stored_bytes", "generation"],
    description: "The backup that was made or restored, or the last backup that was checked, once that is `done`.",
  },
  reached: { type: "object", properties: Reached, required: ["time"], description: "The state that a restore or a branch holds, once it is `done`." },
  original_changed: { type: "boolean", description: "Whether a promotion has replaced writes that came after the branch was made. `notes` says so too. Absent: unknown, or no branch of the target." },
  is_behind: { type: "boolean", description: "Present if the new database lacks a migration of its template. `notes` says so too." },
  purged: {
    type: "object",
    properties: { backups: { type: "integer" }, segments: { type: "integer" } },
    required: ["backups", "segments"],
    description: "What a purge has deleted from the store, once it is `done`.",
  },
  erased: { type: "object", properties: ErasureReport, required: ["keys", "copies", "other_networks", "pending_nodes"], description: "What an erasure has done and left, once it is `done`." },
  is_new: { type: "boolean", description: "False when the last backup held the very same already." },
  checked: { type: "integer", description: "What a check of backups has found, once it is `done`." },
  damaged: { type: "array", items: { type: "object", properties: DamagedBackup, required: ["taken_at", "reason"] } },
  replayed: { type: "integer", description: "Entries of the history that the check has replayed." },
  gaps: {
    type: "array",
    items: { type: "object", properties: { from: { type: "string" }, to: { type: ["string", "null"] } }, required: ["from", "to"] },
    description: "Times that cannot be restored. `to` is null while no image has followed.",
  },
  failures: {
    type: "array",
    items: { type: "object", properties: BackupFailure, required: ["peer_id", "node", "reason"] },
    description: "Nodes with a replica that cannot back the database up: its last backup may lack any number of changes.",
  },
}

const ErasurePreview = {
  erased_copies: { type: "array", items: { type: "string" }, description: "The copies that it would erase too, sorted by name: the first 1,000." },
  erased_count: { type: "integer", description: "How many copies it would erase." },
  copies: {
    type: "array",
    items: {
      type: "object",
      properties: { database: { type: "string" }, deleted: { type: "boolean", description: "It was deleted, so only its backups and its replicas in quarantine have the rows." } },
      required: ["database", "deleted"],
    },
    description: "The first 1,000 copies that it would leave.",
  },
}

const StatementUsage = {
  fingerprint: { type: "string", description: "The SQL with `?` in place of each literal and parameter." },
  count: { type: "integer" },
  errors: { type: "integer" },
  rows: { type: "integer", description: "Rows returned or changed." },
  own_ms: { type: "number", description: "The time that SQLite has worked on them." },
  total_ms: { type: "number", description: "The time inside the nodes: also the waits for a wake, a lock, other nodes and the commit." },
  p99_ms: { type: "number", description: "Of that time." },
  full_scan: { type: ["boolean", "null"], description: "Whether SQLite's plan reads a whole table. Null: the plan is not known." },
  plan: { type: ["array", "null"], items: { type: "string" }, description: "The steps of that plan, with two spaces for each level of the tree." },
}

const UsageResult = {
  reads: { type: "integer", description: "Statements that changed nothing." },
  writes: { type: "integer", description: "Statements that may change something." },
  errors: { type: "integer", description: "Statements that failed. They also count as reads or writes." },
  rows_returned: { type: "integer" },
  rows_changed: { type: "integer" },
  time_ms: { type: "number", description: "Time inside the nodes, of all requests together." },
  seconds_awake: { type: "number" },
  wakes: { type: "integer" },
  database: { type: "string", description: "The app's own name." },
  since: { type: "string", format: "date-time", description: "RFC 3339. The counts are complete from this time on: the latest start of a node." },
  statements: {
    type: "array",
    items: { type: "object", properties: StatementUsage, required: ["fingerprint", "count", "errors", "rows", "own_ms", "total_ms", "p99_ms", "full_scan", "plan"] },
    description: "The top statements, by default those with the most own time.",
  },
  silent_nodes: { type: "array", items: { type: "string" }, description: "Peer ids of members that did not answer. Their counts are missing." },
}

const DatabaseSummary = {
  reads: { type: "integer", description: "Statements that changed nothing." },
  writes: { type: "integer", description: "Statements that may change something." },
  errors: { type: "integer", description: "Statements that failed. They also count as reads or writes." },
  rows_returned: { type: "integer" },
  rows_changed: { type: "integer" },
  time_ms: { type: "number", description: "Time inside the nodes, of all requests together." },
  seconds_awake: { type: "number" },
  wakes: { type: "integer" },
  app: { type: "string" },
  database: { type: "string", description: "The app's own name." },
  status: { type: "string", enum: ["creating", "active", "hibernating", "waking", "unavailable"], description: "Statuses that users see." },
  summary: { type: "string", description: "For people: `1 of 3 replicas up`." },
  replicas_up: { type: "integer" },
  replication_factor: { type: "integer" },
  awake_because: { type: ["string", "null"], description: "Why it does not sleep; null when it sleeps." },
  data_bytes: { type: ["integer", "null"], description: "The SQLite file of the largest replica. Null: no node with a replica answered." },
  log_bytes: { type: ["integer", "null"], description: "All other files of that replica: Raft's log and snapshots." },
  last_query: { type: ["string", "null"], format: "date-time", description: "RFC 3339. Null: no query since the nodes started." },
  labels: { type: "object", additionalProperties: { type: "string" }, description: "Absent if it has none." },
}

const DatabasePage = {
  next_cursor: { type: ["string", "null"], description: "The `cursor` of the next page; null on the last. Absent if the request had no filter, limit or cursor." },
  databases: {
    type: "array",
    items: {
      type: "object",
      properties: DatabaseSummary,
      required: ["reads", "writes", "errors", "rows_returned", "rows_changed", "time_ms", "seconds_awake", "wakes", "app", "database", "status", "summary", "replicas_up", "replication_factor", "awake_because", "data_bytes", "log_bytes", "last_query"],
    },
  },
  total: { type: "integer", description: "Databases that match, on all pages." },
  silent_nodes: { type: "array", items: { type: "string" }, description: "Peer ids of members that did not answer." },
}

const ActivityPoint = {
  at: { type: "string", format: "date-time", description: "RFC 3339: the beginning of the step." },
  seconds: { type: "number", description: "Seconds that the point covers. The last one is not complete yet; 0 before the nodes started." },
  requests: { type: "integer", description: "Requests that ran SQL." },
  errors: { type: "integer" },
  p50_ms: { type: ["number", "null"], description: "Null without requests." },
  p99_ms: { type: ["number", "null"] },
  awake: { type: "integer", description: "The most databases that were awake at one time." },
  wakes: { type: "integer" },
  wake_ms: { type: ["number", "null"], description: "The mean time of these wakes. Null without wakes." },
}

const ActivityResult = {
  step_seconds: { type: "integer" },
  points: {
    type: "array",
    items: { type: "object", properties: ActivityPoint, required: ["at", "seconds", "requests", "errors", "p50_ms", "p99_ms", "awake", "wakes", "wake_ms"] },
    description: "The oldest first.",
  },
  silent_nodes: { type: "array", items: { type: "string" }, description: "Peer ids of members that did not answer." },
}

const Problem = {
  condition: { type: "string", description: "The name of its alert in `configs/prometheus/alerts.yml`: `DbclusterNodeDown`." },
  severity: { type: "string", enum: ["critical", "warning"] },
  summary: { type: "string", description: "One sentence: what is wrong." },
  next_step: { type: "string", description: "One or two sentences: what to do. Commands stand in backticks." },
  since: { type: "string", format: "date-time", description: "RFC 3339: since when the node that answers has seen it." },
  node: { type: "string", description: "Peer id of the node that it is about." },
}

const NodeScrub = {
  peer_id: { type: "string" },
  name: { type: "string" },
  interval_seconds: { type: "integer", description: "`database.scrub_interval` of the node. 0: its routine scrub is off." },
  age_seconds: { type: ["integer", "null"], description: "The node has verified each of its replicas within this time. Null: it has not verified all of them yet." },
  unverified: { type: "integer", description: "Replicas that the last pass could not verify. The node keeps trying them." },
  pass: {
    type: "object",
    properties: { visited: { type: "integer" }, total: { type: "integer" } },
    required: ["visited", "total"],
    description: "Present during a pass: how many of its replicas the node has visited.",
  },
}

const RequestedScrub = {
  id: { type: "string" },
  database: { type: "string", description: "The full name. Absent: all databases." },
  started_at: { type: "string", format: "date-time", description: "RFC 3339." },
  state: { type: "string", enum: ["running", "ended", "cancelled"], description: "`ended`: no node that answers works on it any more." },
  total: { type: "integer" },
  sound: { type: "integer" },
  mended: { type: "integer", description: "A damaged file was rewritten from the replica's own second copy." },
  damaged: { type: "integer" },
  differing: { type: "integer", description: "The replicas of the database differ, and no majority agrees." },
  unverified: { type: "integer", description: "Those that could not be verified. While the scrub runs, they are tried again." },
  unverified_databases: { type: "array", items: { type: "string" }, description: "The full names of their databases, the first 20." },
  missing_nodes: { type: "array", items: { type: "string" }, description: "Peer ids of nodes that should take part, and do not answer or never got the request." },
}

const DamagedDatabase = {
  database: { type: "string", description: "The full name." },
  state: {
    type: "string",
    enum: ["repairing", "no_majority", "no_sound_copy", "differing", "uncompared"],
    description: "`repairing`: a sound replica replaces the damaged one. `no_majority`: a sound replica is left, and needs a recovery. `no_sound_copy`: the damaged files are kept. `differing`: the replicas differ, and no majority agrees. `uncompared`: the comparison of a replica keeps failing.",
  },
  nodes: { type: "array", items: { type: "string" }, description: "Peer ids of the nodes with those replicas." },
  finding: { type: "string", description: "What is wrong with the first damaged replica." },
}

const DamageRepair = {
  at: { type: "string", format: "date-time", description: "When the node found the damage." },
  database: { type: "string", description: "The full name." },
  node: { type: "string", description: "The peer id." },
  finding: { type: "string" },
  outcome: {
    type: "string",
    enum: ["mended", "replacing", "replaced", "kept", "dropped"],
    description: "`mended`: the file was rewritten from the replica's own second copy. `replacing`, `replaced`: from another replica. `kept`: no sound replica exists. `dropped`: the database was deleted or restored before a repair.",
  },
}

const ScrubStatus = {
  oldest_age_seconds: { type: ["integer", "null"], description: "The largest `age_seconds` of the nodes that answer. Null: one of them has not verified all its replicas yet." },
  nodes: { type: "array", items: { type: "object", properties: NodeScrub, required: ["peer_id", "name", "interval_seconds", "age_seconds", "unverified"] } },
  requested: {
    type: "array",
    items: { type: "object", properties: RequestedScrub, required: ["id", "started_at", "state", "total", "sound", "mended", "damaged", "differing", "unverified", "unverified_databases", "missing_nodes"] },
    description: "The newest first.",
  },
  damaged: { type: "array", items: { type: "object", properties: DamagedDatabase, required: ["database", "state", "nodes"] }, description: "The worst first, at most 100." },
  repairs: { type: "array", items: { type: "object", properties: DamageRepair, required: ["at", "database", "node", "finding", "outcome"] }, description: "The newest first, at most 50." },
  silent_nodes: { type: "array", items: { type: "string" }, description: "Peer ids of members that did not answer." },
}

const NetworkEvent = {
  at: { type: "string", format: "date-time", description: "RFC 3339, by the clock of the node that saw it." },
  kind: { type: "string", examples: ["woke"], description: "Later releases may add kinds." },
  text: { type: "string", description: "For people. It does not repeat the name of the database: `woke up`, `moved from db1 to db4`, `db2 is down`." },
  app: { type: "string" },
  database: { type: "string", description: "The app's own name." },
  node: { type: "string", description: "Peer id of the node that it is about." },
}

const OverviewResult = {
  summary: { type: "string", description: "`214 databases are healthy, 12 are awake`" },
  databases: {
    type: "object",
    properties: {
      total: { type: "integer" },
      healthy: { type: "integer", description: "All their replicas are up, awake or asleep." },
      awake: { type: "integer" },
      degraded: { type: "integer", description: "They work, and lack a replica." },
      unavailable: { type: "integer", description: "A majority of their replicas is missing, or stuck in a write." },
    },
    required: ["total", "healthy", "awake", "degraded", "unavailable"],
  },
  nodes: { type: "object", properties: { total: { type: "integer" }, up: { type: "integer" } }, required: ["total", "up"] },
  problems: { type: "array", items: { type: "object", properties: Problem, required: ["condition", "severity", "summary", "next_step", "since"] }, description: "The worst first. Empty when all is well." },
  warnings: { type: "array", items: { type: "string" }, description: "Risky settings of nodes, each with its next step. Only for operators, and absent if there are none." },
  restore_test: {
    type: "object",
    properties: {
      at: { type: "string", format: "date-time", description: "RFC 3339." },
      passed: { type: "boolean" },
      failing: { type: "integer", description: "How many databases have failed their last test. `problems` names them." },
    },
    required: ["at", "passed", "failing"],
    description: "The last scheduled test of a restore, by any node. Only for operators, and absent before the first.",
  },
  scrub: { type: "object", properties: ScrubStatus, required: ["oldest_age_seconds", "nodes", "requested", "damaged", "repairs", "silent_nodes"], description: "Only for operators." },
  events: { type: "array", items: { type: "object", properties: NetworkEvent, required: ["at", "kind", "text"] }, description: "The newest first, at most 50." },
}

const NodeReplicas = {
  peer_id: { type: "string" },
  databases: { type: "array", items: { type: "integer" }, description: "Indexes into `ReplicaMap.databases`, ascending." },
  states: { type: "string", description: "`L`: awake, and leads. `a`: awake. `s`: asleep. `w`: starting or waking. `x`: failed, lost or out of reach." },
}

const ReplicaMap = {
  next_cursor: { type: ["string", "null"], description: "The `cursor` of the next page; null on the last. Absent if the request had no filter, limit or cursor." },
  databases: { type: "array", items: { type: "string" }, description: "Full names (`myapp_users`), sorted." },
  nodes: { type: "array", items: { type: "object", properties: NodeReplicas, required: ["peer_id", "databases", "states"] }, description: "Every member of the network." },
}

const WhoamiResult = {
  app: { type: "string" },
  scope: { type: "string", enum: ["read", "write", "admin"], description: "What a credential may do. `write` includes `read`, and `admin` includes both." },
  subject: { type: "string", description: "The caller's identity. For an API key, this is `key:` followed by the key's id. For a token, it is the token's subject." },
  databases: { type: ["array", "null"], items: { type: "string" }, description: "The databases that the credential may access. Null means all databases of the app." },
  may_create: { type: "boolean" },
  operator: { type: "boolean", description: "Whether the caller is an operator. An operator has the cluster key." },
  time: { type: "string", format: "date-time", description: "RFC 3339: the time of the network. Count durations from it, because your own clock may be wrong. Nodes before 0.7.0 omit it." },
  rows_only: { type: "boolean", const: true, description: "Present for a narrow token, which only reads and writes rows." },
  tables: { type: "array", items: { type: "string" }, description: "The only tables that a narrow token may use, in lower case." },
}

const TokenInfo = {
  token: { type: "string", description: "The token, which is a secret. Send it as you would send an API key." },
  database: { type: "string" },
  scope: { type: "string", enum: ["read", "write"] },
  expires_at: { type: "string", format: "date-time", description: "The expiry time (RFC 3339)." },
  rows_only: { type: "boolean", const: true, description: "Present for a narrow token, which only reads and writes rows." },
  tables: { type: "array", items: { type: "string" }, description: "The only tables that a narrow token may use, in lower case." },
}

const JobInfo = {
  job: { type: "string" },
  kind: {
    type: "string",
    enum: ["export", "import", "backup", "checkBackups", "restore", "branch", "promote", "purgeHistory", "erase", "create"],
    description: "The request of a sign-up waits for its job, so `create` is none of `JOB_KINDS`.",
  },
  app: { type: "string" },
  database: { type: "string", description: "The database that it makes or works on, as the app knows it." },
  source: { type: "string", description: "The database that a restore, a branch, a promotion or a sign-up reads." },
  generation: { type: "integer", description: "The generation that `database` had when the job began, or was to get next. Absent: 1." },
  digest: { type: "string", description: "A hash of its request, if the caller chose the id. It tells a retry from another request." },
  state: { type: "string", enum: ["running", "done", "failed"] },
  started_at: { type: "string", description: "RFC 3339." },
  ended_at: { type: ["string", "null"], description: "RFC 3339. Null while it runs." },
  status: { type: "object", properties: TransferStatus, required: ["transfer", "phase", "bytes"], description: "Its progress, and in the end its result." },
  error: { type: "object", properties: { code: { type: "string" }, message: { type: "string" }, hint: { type: "string" } }, required: ["code", "message"], description: "Why it failed." },
}

const JobList = {
  jobs: { type: "array", items: { type: "object", properties: JobInfo, required: ["job", "kind", "app", "database", "state", "started_at", "ended_at", "status"] } },
  unreachable: { type: "array", items: { type: "string" }, description: "Peer ids of the nodes that did not answer. Their jobs are missing." },
}

const BackupSummary = {
  database: { type: "string", description: "The full name: `myapp_users`." },
  exists: { type: "boolean", description: "Whether there is a database of this name now." },
  backups: { type: "integer" },
  stored_bytes: { type: "integer" },
  last: { anyOf: [{ type: "object", properties: BackupInfo, required: ["taken_at", "stored_bytes", "generation"] }, { type: "null" }], description: "Null: there is none." },
}

const RestorePreview = {
  time: { type: "string", description: "The time at which the database had this state (RFC 3339)." },
  generation: { type: "integer" },
  has_ended: { type: "boolean", description: "True if the state comes from a database that has since been deleted or replaced, or from an earlier network." },
  is_present: { type: "boolean", description: "True if this state is known to be current: the database has had no write since `time`." },
  notes: { type: "array", items: { type: "string" }, description: "Messages that explain how the restored data would differ from the data at the requested time." },
}

const HistoryEntry = {
  caller: { type: ["string", "null"], description: "Such as `key:ID`, as in the audit log. Null: unknown, or the node itself." },
  sql: { type: "string", description: "Unless `values` are requested, it has `?` in place of each literal." },
  args: {
    anyOf: [{ type: "array", items: { type: "string" } }, { type: "object", patternProperties: { "^(.*)$": { type: "string" } } }],
    description: "Only if `values` are requested and the statement has arguments. Each is a SQL literal: `'Ada'`, `42`, `x'00'`.",
  },
  outcome: {
    type: "string",
    enum: ["applied", "failed", "rolled_back", "unknown"],
    description: "`rolled_back`: another statement of its transaction failed. `unknown`: the leader's node did not see the result.",
  },
  rows: { type: ["integer", "null"], description: "Rows that it changed. Null: unknown, or it was not applied." },
  error: { type: "string", description: "The code of its error, if it failed." },
  position: { type: "string" },
  time: { type: "string", description: "RFC 3339, by the clock of the leader's node." },
}

const HistoryGap = { from: { type: "string", description: "RFC 3339." }, to: { type: ["string", "null"], description: "RFC 3339. Null: no image has followed yet." } }

const HistoryPage = {
  entries: {
    type: "array",
    items: { type: "object", properties: HistoryEntry, required: ["caller", "sql", "outcome", "rows", "position", "time"] },
    description: "The newest first. Writes that were committed together have the same position.",
  },
  gaps: { type: "array", items: { type: "object", properties: HistoryGap, required: ["from", "to"] }, description: "The gaps in the part of the history that this page covers, the newest first." },
  cursor: { type: ["string", "null"], description: "Leads to older writes; null on the last page. A page that has one may be empty: it searches for a limited time." },
}

const NodeStatus = {
  zone: { type: "string", description: "`node.zone` of its configuration." },
  disk_low: { type: "boolean", description: "Present while its disk is nearly full: it takes no new replicas." },
  balancer: { type: "string", enum: ["off", "waiting", "moving"], description: "Whether its balancer is switched off, waits for its turn, or moves a replica. Absent: it has nothing to move." },
  peer_id: { type: "string" },
  name: { type: "string", description: "`node.name` of its configuration, by default its host name." },
  address: { type: "string", description: "Host name or IP address by which the other nodes reach it." },
  health: { type: "string", enum: ["healthy", "suspect", "unhealthy"] },
  last_seen: { type: ["string", "null"], format: "date-time", description: "RFC 3339 by the asked node's clock; null when it has not been seen since that node's start." },
  databases: { type: "integer" },
  max_databases: { type: "integer" },
  awake: { type: "integer", description: "Replicas that are awake there. Absent, like `max_awake`, until the node has reported them." },
  max_awake: { type: "integer" },
  rqlite_version: { type: "string" },
  version: { type: "string", description: "Its release of dbcluster. Absent: the node that was asked has no record of this one yet." },
  level: { type: "integer", description: "The newest level that this release knows." },
  draining: { type: "boolean", description: "Present while an operator is emptying it." },
}

const RepairProgress = {
  waiting: { type: "integer", description: "They sleep until their turn comes." },
  running: { type: "integer" },
  stuck: { type: "integer", description: "They cannot be repaired now." },
  done: { type: "integer", description: "They were repaired. A node forgets this number a minute after its last repair." },
  reason: { type: "string", description: "Why one of them is stuck." },
}

const NetworkStatus = {
  nodes: { type: "array", items: { type: "object", properties: NodeStatus, required: ["peer_id", "name", "address", "health", "last_seen", "databases", "max_databases", "rqlite_version"] } },
  level: { type: "integer", description: "The level in use (docs/upgrading.md)." },
  repairs: { type: "object", properties: RepairProgress, required: ["waiting", "running", "stuck", "done"], description: "The sum over the nodes that answer. Absent: nothing is to repair." },
  default_settings: {
    type: "object",
    properties: { hibernation_timeout: { type: "string", description: "A duration such as `1m`. With `0`, databases stay awake." }, max_size: { type: "integer", description: "In bytes. 0 means no limit." } },
    required: ["hibernation_timeout", "max_size"],
    description: "What applies on the asked node to a database without its own setting. Absent: see `waiting`.",
  },
}

export const DECLARED = {
  execute: {
    summary: "Runs one write statement",
    input: {
      type: "object",
      properties: {
        database: { type: "string", maxLength: 256, description: "The name of a database: at most 64 lower-case letters, digits, `-` and `_`. It starts with a letter or a digit." },
        statement: {
          type: "object",
          properties: {
            sql: { type: "string", maxLength: 1048576 },
            assert: { type: "boolean", description: "In a transaction: a read whose first value must be true, or everything is rolled back." },
            types: { type: "boolean", default: false, description: "Whether `types` and `reals` are wanted with the rows." },
            args: { anyOf: [{ type: "array", items: {} }, { type: "object", patternProperties: { "^(.*)$": {} } }] },
          },
          required: ["sql"],
          additionalProperties: false,
        },
        idempotencyKey: { type: "string", minLength: 1, maxLength: 256, description: "Requests with this key are applied once within a day, so they can be repeated after any error." },
      },
      required: ["database", "statement"],
      additionalProperties: false,
    },
  },
  query: {
    summary: "Runs one read statement",
    input: {
      type: "object",
      properties: {
        database: { type: "string", maxLength: 256, description: "The name of a database: at most 64 lower-case letters, digits, `-` and `_`. It starts with a letter or a digit." },
        statement: {
          type: "object",
          properties: {
            sql: { type: "string", maxLength: 1048576 },
            assert: { type: "boolean", description: "In a transaction: a read whose first value must be true, or everything is rolled back." },
            types: { type: "boolean", default: false, description: "Whether `types` and `reals` are wanted with the rows." },
            args: { anyOf: [{ type: "array", items: {} }, { type: "object", patternProperties: { "^(.*)$": {} } }] },
          },
          required: ["sql"],
          additionalProperties: false,
        },
        consistency: { type: "string", enum: ["none", "weak", "linearizable", "strong"], default: "weak", description: "How fresh the rows must be. A read is never less fresh." },
        peek: { type: "boolean", default: false, description: "Only look: the read creates no database, wakes none, keeps none awake, and does not count as usage." },
      },
      required: ["database", "statement"],
      additionalProperties: false,
    },
  },
  batch: {
    summary: "Runs independent statements in order",
    description: "A failed statement does not stop the others.",
    input: {
      type: "object",
      properties: {
        database: { type: "string", maxLength: 256, description: "The name of a database: at most 64 lower-case letters, digits, `-` and `_`. It starts with a letter or a digit." },
        statements: {
          type: "array",
          items: {
            type: "object",
            properties: {
              sql: { type: "string", maxLength: 1048576 },
              assert: { type: "boolean", description: "In a transaction: a read whose first value must be true, or everything is rolled back." },
              types: { type: "boolean", default: false, description: "Whether `types` and `reals` are wanted with the rows." },
              args: { anyOf: [{ type: "array", items: {} }, { type: "object", patternProperties: { "^(.*)$": {} } }] },
            },
            required: ["sql"],
            additionalProperties: false,
          },
          minItems: 1,
        },
      },
      required: ["database", "statements"],
      additionalProperties: false,
    },
  },
  transaction: {
    summary: "Runs statements as one atomic transaction",
    input: {
      type: "object",
      properties: {
        database: { type: "string", maxLength: 256, description: "The name of a database: at most 64 lower-case letters, digits, `-` and `_`. It starts with a letter or a digit." },
        statements: {
          type: "array",
          items: {
            type: "object",
            properties: {
              sql: { type: "string", maxLength: 1048576 },
              assert: { type: "boolean", description: "In a transaction: a read whose first value must be true, or everything is rolled back." },
              types: { type: "boolean", default: false, description: "Whether `types` and `reals` are wanted with the rows." },
              args: { anyOf: [{ type: "array", items: {} }, { type: "object", patternProperties: { "^(.*)$": {} } }] },
            },
            required: ["sql"],
            additionalProperties: false,
          },
          minItems: 1,
        },
        foreignKeys: { type: "boolean", default: true, description: "False: foreign keys are off, as the rebuild of a table needs it. No statement may then return rows." },
        idempotencyKey: { type: "string", minLength: 1, maxLength: 256, description: "Requests with this key are applied once within a day, so they can be repeated after any error." },
      },
      required: ["database", "statements"],
      additionalProperties: false,
    },
  },
  interact: {
    summary: "Runs statements in a transaction that stays open across requests",
    description: "It stops at the first statement that fails, and undoes only that one. SAVEPOINT, RELEASE and ROLLBACK TO are statements too.",
    input: {
      type: "object",
      properties: {
        database: { type: "string", maxLength: 256, description: "The name of a database: at most 64 lower-case letters, digits, `-` and `_`. It starts with a letter or a digit." },
        transaction: { type: "string", maxLength: 64, description: "The name from the last response. Without it, a new transaction begins." },
        immediate: { type: "boolean", default: false, description: "A new transaction keeps others from writing from the start, as BEGIN IMMEDIATE does." },
        statements: {
          type: "array",
          items: {
            type: "object",
            properties: {
              sql: { type: "string", maxLength: 1048576 },
              assert: { type: "boolean", description: "In a transaction: a read whose first value must be true, or everything is rolled back." },
              types: { type: "boolean", default: false, description: "Whether `types` and `reals` are wanted with the rows." },
              args: { anyOf: [{ type: "array", items: {} }, { type: "object", patternProperties: { "^(.*)$": {} } }] },
            },
            required: ["sql"],
            additionalProperties: false,
          },
        },
        end: { type: "string", enum: ["commit", "rollback"], description: "What to do if no statement fails. Default: the transaction stays open." },
      },
      required: ["database", "statements"],
      additionalProperties: false,
    },
  },
  outcome: {
    summary: "Reports whether a transaction that you began with `interact` has committed",
    description: "It changes nothing, and wakes no database.",
    input: {
      type: "object",
      properties: {
        database: { type: "string", maxLength: 256, description: "The name of a database: at most 64 lower-case letters, digits, `-` and `_`. It starts with a letter or a digit." },
        transaction: { type: "string", maxLength: 64, description: "Any name that the transaction has had." },
      },
      required: ["database", "transaction"],
      additionalProperties: false,
    },
    output: { type: "object", properties: OutcomeResult, required: ["outcome"] },
  },
  watch: {
    summary: "Streams a query's result whenever the result changes",
    input: {
      type: "object",
      properties: {
        database: { type: "string", maxLength: 256, description: "The name of a database: at most 64 lower-case letters, digits, `-` and `_`. It starts with a letter or a digit." },
        statement: {
          type: "object",
          properties: {
            sql: { type: "string", maxLength: 1048576 },
            assert: { type: "boolean", description: "In a transaction: a read whose first value must be true, or everything is rolled back." },
            types: { type: "boolean", default: false, description: "Whether `types` and `reals` are wanted with the rows." },
            args: { anyOf: [{ type: "array", items: {} }, { type: "object", patternProperties: { "^(.*)$": {} } }] },
          },
          required: ["sql"],
          additionalProperties: false,
        },
        consistency: { type: "string", enum: ["none", "weak", "linearizable", "strong"], default: "weak", description: "How fresh each result is. `none` counts as `weak`." },
        cursor: {
          type: "string",
          minLength: 1,
          maxLength: 1024,
          description: "A column whose values rise. The node binds `:after` to its last value, so each result has only new rows. The feed begins after the argument `after`, or after 0.",
        },
        waitMs: { type: "integer", minimum: 0, maximum: 540000, description: "The response ends after its first result, or without one after this time at the latest. Default: 0 over libp2p, and no end over HTTP." },
      },
      required: ["database", "statement"],
      additionalProperties: false,
    },
  },
  schema: {
    summary: "Lists the tables and views, with their columns",
    input: {
      type: "object",
      properties: {
        database: { type: "string", maxLength: 256, description: "The name of a database: at most 64 lower-case letters, digits, `-` and `_`. It starts with a letter or a digit." },
        peek: { type: "boolean", default: false, description: "Only look: the read creates no database, wakes none, keeps none awake, and does not count as usage." },
      },
      required: ["database"],
      additionalProperties: false,
    },
    output: { type: "object", properties: { tables: { type: "array", items: { type: "object", properties: TableSchema, required: ["name", "columns", "sql", "type"] } } }, required: ["tables"] },
  },
  diff: {
    summary: "Shows how the schemas of two databases differ, without waking either database",
    input: {
      type: "object",
      properties: {
        database: { type: "string", maxLength: 256, description: "The name of a database: at most 64 lower-case letters, digits, `-` and `_`. It starts with a letter or a digit." },
        from: { type: "string", maxLength: 256, description: "The database to compare with, such as the source of a copy." },
      },
      required: ["database", "from"],
      additionalProperties: false,
    },
    output: { type: "object", properties: SchemaDiff, required: ["changes"] },
  },
  behind: {
    summary: "Shows which databases differ from their template in schema or in applied schema migrations",
    description: "It wakes none.",
    input: {
      type: "object",
      properties: {
        prefix: { type: "string", maxLength: 256, description: "The beginning of the name." },
        pattern: { type: "string", maxLength: 256, description: "The whole name, with `*` for any characters and `?` for one: `tenant-*`." },
        match: {
          type: "array",
          items: { type: "string", maxLength: 256 },
          maxItems: 32,
          description: "Names or patterns, of which one must match. Here a pattern leaves out a copy that a restore has made under another name, if it also matches the original, which the label `restored_from` names, and the original still exists.",
        },
        exclude: { type: "array", items: { type: "string", maxLength: 256 }, maxItems: 32, description: "Names or patterns, of which none may match." },
        copies: { type: "boolean", default: false, description: "Whether the patterns of `match` select restored copies too." },
        search: { type: "string", maxLength: 256, description: "A part of the name." },
        labels: {
          type: "object",
          patternProperties: { "^(.*)$": { type: "string", maxLength: 256 } },
          maxProperties: 16,
          description: "Labels that the database has, with these values. `branch_of` and `restored_from` leave out the copies of an earlier database of that name.",
        },
        status: { type: "string", enum: ["active", "hibernating", "waking", "unavailable"] },
        template: { type: "string", maxLength: 256, description: "The database to compare all with. Default: for each database, the template of its sign-up." },
        limit: { type: "integer", minimum: 1, maximum: 1000, description: "The most names in each group. Default: all." },
      },
      additionalProperties: false,
    },
    output: { type: "object", properties: BehindResult, required: ["counts", "templates", "migrated_last_minute", "groups"] },
  },
  createTable: {
    summary: "Creates a table",
    input: {
      type: "object",
      properties: {
        database: { type: "string", maxLength: 256, description: "The name of a database: at most 64 lower-case letters, digits, `-` and `_`. It starts with a letter or a digit." },
        schema: { type: "string", maxLength: 1048576, description: "A CREATE TABLE or CREATE VIRTUAL TABLE statement." },
      },
      required: ["database", "schema"],
      additionalProperties: false,
    },
  },
  dropTable: {
    summary: "Drops a table",
    input: {
      type: "object",
      properties: {
        database: { type: "string", maxLength: 256, description: "The name of a database: at most 64 lower-case letters, digits, `-` and `_`. It starts with a letter or a digit." },
        table: { type: "string", maxLength: 1024, description: "The name of the table to drop." },
      },
      required: ["database", "table"],
      additionalProperties: false,
    },
  },
  queryAll: {
    summary: "Runs one read statement in each selected database, for one page of them",
    description: "It wakes none.",
    input: {
      type: "object",
      properties: {
        prefix: { type: "string", maxLength: 256, description: "The beginning of the name." },
        pattern: { type: "string", maxLength: 256, description: "The whole name, with `*` for any characters and `?` for one: `tenant-*`." },
        match: {
          type: "array",
          items: { type: "string", maxLength: 256 },
          maxItems: 32,
          description: "Names or patterns, of which one must match. Here a pattern leaves out a copy that a restore has made under another name, if it also matches the original, which the label `restored_from` names, and the original still exists.",
        },
        exclude: { type: "array", items: { type: "string", maxLength: 256 }, maxItems: 32, description: "Names or patterns, of which none may match." },
        copies: { type: "boolean", default: false, description: "Whether the patterns of `match` select restored copies too." },
        search: { type: "string", maxLength: 256, description: "A part of the name." },
        labels: {
          type: "object",
          patternProperties: { "^(.*)$": { type: "string", maxLength: 256 } },
          maxProperties: 16,
          description: "Labels that the database has, with these values. `branch_of` and `restored_from` leave out the copies of an earlier database of that name.",
        },
        status: { type: "string", enum: ["active", "hibernating", "waking", "unavailable"] },
        after: { type: "string", maxLength: 256, description: "The page begins after this name: `continue_after` of the page before. Default: the first database." },
        until: { type: "string", maxLength: 256, description: "The last name of the range. Set it if `since` has only a part of your positions. Default: the last database." },
        limit: { type: "integer", minimum: 1, maximum: 1000, default: 1000, description: "The most databases on the page. The node ends a page earlier after a second or 4 MiB." },
        since: {
          type: "object",
          maxProperties: 1000,
          additionalProperties: { type: "string", maxLength: 128 },
          description: "The position that you have of each database in the range, by name. Unchanged databases are then left out.",
        },
        databaseTimeoutMs: { type: "integer", minimum: 1, maximum: 600000, default: 30000, description: "The time limit for one database." },
        statement: {
          type: "object",
          properties: {
            sql: { type: "string", maxLength: 1048576 },
            assert: { type: "boolean", description: "In a transaction: a read whose first value must be true, or everything is rolled back." },
            types: { type: "boolean", default: false, description: "Whether `types` and `reals` are wanted with the rows." },
            args: { anyOf: [{ type: "array", items: {} }, { type: "object", patternProperties: { "^(.*)$": {} } }] },
          },
          required: ["sql"],
          additionalProperties: false,
        },
        consistency: { type: "string", enum: ["none", "weak", "linearizable", "strong"], default: "weak", description: "How fresh the rows of an awake database must be. `none` counts as `weak`." },
        types: { type: "boolean", default: false, description: "Whether each result has `types` and `reals`." },
      },
      required: ["statement"],
      additionalProperties: false,
    },
  },
  changes: {
    summary: "Lists which of the selected databases have changed since their positions, for one page of them",
    description: "It wakes none.",
    input: {
      type: "object",
      properties: {
        prefix: { type: "string", maxLength: 256, description: "The beginning of the name." },
        pattern: { type: "string", maxLength: 256, description: "The whole name, with `*` for any characters and `?` for one: `tenant-*`." },
        match: {
          type: "array",
          items: { type: "string", maxLength: 256 },
          maxItems: 32,
          description: "Names or patterns, of which one must match. Here a pattern leaves out a copy that a restore has made under another name, if it also matches the original, which the label `restored_from` names, and the original still exists.",
        },
        exclude: { type: "array", items: { type: "string", maxLength: 256 }, maxItems: 32, description: "Names or patterns, of which none may match." },
        copies: { type: "boolean", default: false, description: "Whether the patterns of `match` select restored copies too." },
        search: { type: "string", maxLength: 256, description: "A part of the name." },
        labels: {
          type: "object",
          patternProperties: { "^(.*)$": { type: "string", maxLength: 256 } },
          maxProperties: 16,
          description: "Labels that the database has, with these values. `branch_of` and `restored_from` leave out the copies of an earlier database of that name.",
        },
        status: { type: "string", enum: ["active", "hibernating", "waking", "unavailable"] },
        after: { type: "string", maxLength: 256, description: "The page begins after this name: `continue_after` of the page before. Default: the first database." },
        until: { type: "string", maxLength: 256, description: "The last name of the range. Set it if `since` has only a part of your positions. Default: the last database." },
        limit: { type: "integer", minimum: 1, maximum: 1000, default: 1000, description: "The most databases on the page. The node ends a page earlier after a second or 4 MiB." },
        since: {
          type: "object",
          maxProperties: 1000,
          additionalProperties: { type: "string", maxLength: 128 },
          description: "The position that you have of each database in the range, by name. Unchanged databases are then left out.",
        },
        databaseTimeoutMs: { type: "integer", minimum: 1, maximum: 600000, default: 30000, description: "The time limit for one database." },
      },
      additionalProperties: false,
    },
  },
  open: {
    summary: "Creates a database if it does not exist yet, unless it was erased",
    input: {
      type: "object",
      properties: { database: { type: "string", maxLength: 256, description: "The name of a database: at most 64 lower-case letters, digits, `-` and `_`. It starts with a letter or a digit." } },
      required: ["database"],
      additionalProperties: false,
    },
  },
  create: {
    summary: "Creates a database atomically, with optional template, labels and settings",
    description: "A retry needs the same `owner` or `call`.",
    input: {
      type: "object",
      properties: {
        database: { type: "string", maxLength: 256, description: "The name of a database: at most 64 lower-case letters, digits, `-` and `_`. It starts with a letter or a digit." },
        from: { type: "string", maxLength: 256, description: "The template: a database whose present rows the new one begins with. Default: it is empty." },
        labels: { type: "object", additionalProperties: { type: "string" }, maxProperties: 1024, description: "The labels of a new database: at most 16. They take the scope `admin`." },
        settings: {
          type: "object",
          properties: {
            hibernation_timeout: { type: ["string", "number", "null"], maxLength: 64, examples: ["30s"], description: "Idle time before the database sleeps, such as `30s`; 0 keeps it awake. Null: the default of the nodes." },
            max_size: {
              type: ["string", "number", "null"],
              maxLength: 64,
              examples: ["10MiB"],
              description: "Bytes that rows and indexes may take; 0 for no limit. A change also takes `10MiB`. Null: the default of the nodes.",
            },
            read_only: { type: ["boolean", "null"], description: "Writes, imports and restores fail with `DATABASE_READ_ONLY`." },
            protected: { type: ["boolean", "null"], description: "A deletion or replacement fails with `DATABASE_PROTECTED`." },
            integer_arguments: { type: ["boolean", "null"], description: "A libSQL client's 42 is bound as an INTEGER, and not as 42.0." },
            expires_at: {
              type: ["string", "null"],
              maxLength: 64,
              examples: ["2030-01-31T12:00:00Z", "2d"],
              description: "When the nodes delete the database, as ISO 8601. A change also takes a duration from now, such as `2d`. Null: never.",
            },
          },
          additionalProperties: false,
          description: "They take the scope `admin`.",
        },
        owner: { type: "string", minLength: 1, maxLength: 256, description: "Whose sign-up this is, such as the id of a user. Only a call with the same owner can repeat it. The nodes store only a hash." },
        call: {
          type: "string",
          pattern: "^[0-9a-f]{32}$",
          title: "32 random hex digits",
          description: "The same in all retries of one call. A retry of the request that made the database then has `created: true`.",
        },
        key: {
          type: "object",
          properties: {
            hash: { pattern: "^sha256:[0-9a-f]{64}$", type: "string", title: "\"sha256:\" and the SHA-256 of the secret, as 64 lower-case hex digits", description: "The hash of an API key's secret." },
            scope: { type: "string", enum: ["read", "write", "admin"], default: "write", description: "What a credential may do. `write` includes `read`, and `admin` includes both." },
            name: {
              minLength: 1,
              maxLength: 128,
              pattern: "^[^\\u0000-\\u001f\\u007f-\\u009f]*$",
              description: "A human-readable label for an API key.",
              type: "string",
              title: "a label for people, without control characters",
            },
            expiresAtMs: { minimum: 0, maximum: 8640000000000000, type: "integer", description: "Default: never." },
          },
          required: ["hash"],
          additionalProperties: false,
          description: "An API key that ends with the database.",
        },
        wake: { type: "boolean", default: true, description: "Whether the new database is woken at once. With `false`, it sleeps until its first write, and can be read meanwhile. That is much cheaper." },
      },
      required: ["database"],
      additionalProperties: false,
    },
    output: { type: "object", properties: CreateResult, required: ["database", "created"] },
  },
  list: {
    summary: "Lists the names of this app's databases",
    input: {
      type: "object",
      properties: {
        prefix: { type: "string", maxLength: 256, description: "The beginning of the name." },
        pattern: { type: "string", maxLength: 256, description: "The whole name, with `*` for any characters and `?` for one: `tenant-*`." },
        match: {
          type: "array",
          items: { type: "string", maxLength: 256 },
          maxItems: 32,
          description: "Names or patterns, of which one must match. Here a pattern leaves out a copy that a restore has made under another name, if it also matches the original, which the label `restored_from` names, and the original still exists.",
        },
        exclude: { type: "array", items: { type: "string", maxLength: 256 }, maxItems: 32, description: "Names or patterns, of which none may match." },
        copies: { type: "boolean", default: false, description: "Whether the patterns of `match` select restored copies too." },
        search: { type: "string", maxLength: 256, description: "A part of the name." },
        labels: {
          type: "object",
          patternProperties: { "^(.*)$": { type: "string", maxLength: 256 } },
          maxProperties: 16,
          description: "Labels that the database has, with these values. `branch_of` and `restored_from` leave out the copies of an earlier database of that name.",
        },
        status: { type: "string", enum: ["active", "hibernating", "waking", "unavailable"] },
        limit: { type: "integer", minimum: 1, maximum: 1000, description: "The most databases on the page: from 1 to 1,000. Default: all." },
        cursor: { type: "string", maxLength: 256, description: "`next_cursor` of the page before. It stays valid while databases are created and deleted. Default: the first page." },
      },
      additionalProperties: false,
    },
    output: {
      type: "object",
      properties: {
        databases: { type: "array", items: { type: "string" } },
        next_cursor: { type: ["string", "null"], description: "The `cursor` of the next page; null on the last. Absent if the request had no filter, limit or cursor." },
      },
      required: ["databases"],
    },
  },
  status: {
    summary: "Shows the location and state of a database's replicas",
    input: {
      type: "object",
      properties: { database: { type: "string", maxLength: 256, description: "The name of a database: at most 64 lower-case letters, digits, `-` and `_`. It starts with a letter or a digit." } },
      required: ["database"],
      additionalProperties: false,
    },
    output: {
      type: "object",
      properties: DatabaseStatusResult,
      required: ["database", "status", "summary", "replicas_up", "replicas_missing", "replication_factor", "awake_because", "replicas", "cluster_id", "rqlite_version", "settings", "size_limit_bytes"],
    },
  },
  hibernate: {
    summary: "Puts a database to sleep",
    input: {
      type: "object",
      properties: { database: { type: "string", maxLength: 256, description: "The name of a database: at most 64 lower-case letters, digits, `-` and `_`. It starts with a letter or a digit." } },
      required: ["database"],
      additionalProperties: false,
    },
    output: {
      type: "object",
      properties: DatabaseStatusResult,
      required: ["database", "status", "summary", "replicas_up", "replicas_missing", "replication_factor", "awake_because", "replicas", "cluster_id", "rqlite_version", "settings", "size_limit_bytes"],
    },
  },
  wake: {
    summary: "Wakes a database, so that its next query need not wait",
    input: {
      type: "object",
      properties: { database: { type: "string", maxLength: 256, description: "The name of a database: at most 64 lower-case letters, digits, `-` and `_`. It starts with a letter or a digit." } },
      required: ["database"],
      additionalProperties: false,
    },
    output: {
      type: "object",
      properties: DatabaseStatusResult,
      required: ["database", "status", "summary", "replicas_up", "replicas_missing", "replication_factor", "awake_because", "replicas", "cluster_id", "rqlite_version", "settings", "size_limit_bytes"],
    },
  },
  settings: {
    summary: "Shows the settings of a database",
    description: "It does not wake the database.",
    input: {
      type: "object",
      properties: { database: { type: "string", maxLength: 256, description: "The name of a database: at most 64 lower-case letters, digits, `-` and `_`. It starts with a letter or a digit." } },
      required: ["database"],
      additionalProperties: false,
    },
    output: { type: "object", properties: SettingsResult, required: ["hibernation_timeout", "max_size", "read_only", "protected", "integer_arguments", "expires_at", "labels", "database"] },
  },
  changeSettings: {
    summary: "Changes the given settings",
    description: "A null value unsets a setting. It does not wake the database.",
    input: {
      type: "object",
      properties: {
        database: { type: "string", maxLength: 256, description: "The name of a database: at most 64 lower-case letters, digits, `-` and `_`. It starts with a letter or a digit." },
        hibernation_timeout: { type: ["string", "number", "null"], maxLength: 64, examples: ["30s"], description: "Idle time before the database sleeps, such as `30s`; 0 keeps it awake. Null: the default of the nodes." },
        max_size: {
          type: ["string", "number", "null"],
          maxLength: 64,
          examples: ["10MiB"],
          description: "Bytes that rows and indexes may take; 0 for no limit. A change also takes `10MiB`. Null: the default of the nodes.",
        },
        read_only: { type: ["boolean", "null"], description: "Writes, imports and restores fail with `DATABASE_READ_ONLY`." },
        protected: { type: ["boolean", "null"], description: "A deletion or replacement fails with `DATABASE_PROTECTED`." },
        integer_arguments: { type: ["boolean", "null"], description: "A libSQL client's 42 is bound as an INTEGER, and not as 42.0." },
        expires_at: {
          type: ["string", "null"],
          maxLength: 64,
          examples: ["2030-01-31T12:00:00Z", "2d"],
          description: "When the nodes delete the database, as ISO 8601. A change also takes a duration from now, such as `2d`. Null: never.",
        },
        labels: {
          type: ["object", "null"],
          additionalProperties: { type: ["string", "null"] },
          maxProperties: 1024,
          examples: [{ plan: "pro" }],
          description: "In a change, labels that are not named stay. Null removes one, or all.",
        },
      },
      required: ["database"],
      additionalProperties: false,
    },
    output: { type: "object", properties: SettingsResult, required: ["hibernation_timeout", "max_size", "read_only", "protected", "integer_arguments", "expires_at", "labels", "database"] },
  },
  moveReplica: {
    summary: "Starts moving one replica to another node",
    input: {
      type: "object",
      properties: {
        database: { type: "string", maxLength: 256, description: "The name of a database: at most 64 lower-case letters, digits, `-` and `_`. It starts with a letter or a digit." },
        to: { type: "string", minLength: 1, maxLength: 128, examples: ["db4"], description: "The name or peer id of the node that gets the replica." },
        from: { type: "string", minLength: 1, maxLength: 128, examples: ["db4"], description: "The node that gives it up. Default: the node in the most crowded zone, or the fullest." },
      },
      required: ["database", "to"],
      additionalProperties: false,
    },
    output: { type: "object", properties: MoveStatus, required: ["from", "to"] },
  },
  delete: {
    summary: "Deletes a database with all its rows, on every node",
    input: {
      type: "object",
      properties: { database: { type: "string", maxLength: 256, description: "The name of a database: at most 64 lower-case letters, digits, `-` and `_`. It starts with a letter or a digit." } },
      required: ["database"],
      additionalProperties: false,
    },
    output: { type: "object", properties: DeleteResult, required: ["deleted"] },
  },
  erase: {
    summary: "Starts a job that erases an existing or deleted database, including its backups and history of writes",
    description: "The job also deletes quarantined replicas, and removes the database's name from API keys.",
    input: {
      type: "object",
      properties: {
        database: { type: "string", maxLength: 256, description: "The name of a database: at most 64 lower-case letters, digits, `-` and `_`. It starts with a letter or a digit." },
        job: { type: "string", pattern: "^[0-9a-f]{32}$", title: "32 random hex digits", description: "The same id gives the same job, so the request can be retried. Default: the node chooses one." },
        repeated: { type: "boolean", description: "An earlier request with this id may have begun the job. While a node is silent, a failure is then `OUTCOME_UNKNOWN`." },
        withCopies: { type: "boolean", default: false, description: "Also erases its branches and restored copies, and theirs." },
      },
      required: ["database"],
      additionalProperties: false,
    },
    output: { type: "object", properties: TransferStatus, required: ["transfer", "phase", "bytes"] },
  },
  previewErasure: {
    summary: "Lists the copies that an erasure with copies would take or leave",
    input: {
      type: "object",
      properties: { database: { type: "string", maxLength: 256, description: "The name of a database: at most 64 lower-case letters, digits, `-` and `_`. It starts with a letter or a digit." } },
      required: ["database"],
      additionalProperties: false,
    },
    output: { type: "object", properties: ErasurePreview, required: ["erased_copies", "erased_count", "copies"] },
  },
  usage: {
    summary: "Shows a database's usage counters and most expensive statements",
    input: {
      type: "object",
      properties: {
        database: { type: "string", maxLength: 256, description: "The name of a database: at most 64 lower-case letters, digits, `-` and `_`. It starts with a letter or a digit." },
        sort: { type: "string", enum: ["own", "mean", "total", "p99", "count", "rows", "errors"], default: "own", description: "Which statements are the top ones." },
      },
      required: ["database"],
      additionalProperties: false,
    },
    output: {
      type: "object",
      properties: UsageResult,
      required: ["reads", "writes", "errors", "rows_returned", "rows_changed", "time_ms", "seconds_awake", "wakes", "database", "since", "statements", "silent_nodes"],
    },
  },
  databases: {
    summary: "Lists this app's databases, and shows their health, size and usage",
    description: "The response contains one page.",
    input: {
      type: "object",
      properties: {
        app: { type: "string", maxLength: 32, description: "For operators, who otherwise get all apps." },
        prefix: { type: "string", maxLength: 256, description: "The beginning of the name." },
        pattern: { type: "string", maxLength: 256, description: "The whole name, with `*` for any characters and `?` for one: `tenant-*`." },
        match: {
          type: "array",
          items: { type: "string", maxLength: 256 },
          maxItems: 32,
          description: "Names or patterns, of which one must match. Here a pattern leaves out a copy that a restore has made under another name, if it also matches the original, which the label `restored_from` names, and the original still exists.",
        },
        exclude: { type: "array", items: { type: "string", maxLength: 256 }, maxItems: 32, description: "Names or patterns, of which none may match." },
        copies: { type: "boolean", default: false, description: "Whether the patterns of `match` select restored copies too." },
        search: { type: "string", maxLength: 256, description: "A part of the name." },
        labels: {
          type: "object",
          patternProperties: { "^(.*)$": { type: "string", maxLength: 256 } },
          maxProperties: 16,
          description: "Labels that the database has, with these values. `branch_of` and `restored_from` leave out the copies of an earlier database of that name.",
        },
        status: { type: "string", enum: ["active", "hibernating", "waking", "unavailable"] },
        limit: { type: "integer", minimum: 1, maximum: 1000, default: 100, description: "The most databases on the page." },
        cursor: { type: "string", maxLength: 256, description: "`next_cursor` of the page before. It stays valid while databases are created and deleted. Default: the first page." },
        filter: { type: "string", enum: ["awake", "asleep", "unhealthy"] },
        sort: { type: "string", enum: ["name", "size", "requests", "time", "errors"], default: "name" },
        offset: { type: "integer", minimum: 0, default: 0 },
      },
      additionalProperties: false,
    },
    output: { type: "object", properties: DatabasePage, required: ["databases", "total", "silent_nodes"] },
  },
  activity: {
    summary: "Shows this app's activity in the last hour or day: requests, errors, latency and database wake-ups",
    input: {
      type: "object",
      properties: {
        period: { type: "string", enum: ["hour", "day"], default: "hour", description: "An hour has 60 points, a day 96." },
        app: { type: "string", maxLength: 32, description: "For operators, who otherwise get all apps." },
      },
      required: ["period"],
      additionalProperties: false,
    },
    output: { type: "object", properties: ActivityResult, required: ["step_seconds", "points", "silent_nodes"] },
  },
  overview: {
    summary: "Summarizes the health and recent events of this app's databases",
    input: { type: "object", properties: { app: { type: "string", maxLength: 32, description: "For operators, who otherwise get all apps." } }, additionalProperties: false },
    output: { type: "object", properties: OverviewResult, required: ["summary", "databases", "nodes", "problems", "events"] },
  },
  replicaMap: {
    summary: "Shows where the replicas of this app's databases are",
    input: {
      type: "object",
      properties: {
        app: { type: "string", maxLength: 32, description: "For operators, who otherwise get all apps." },
        prefix: { type: "string", maxLength: 256, description: "The beginning of the name." },
        pattern: { type: "string", maxLength: 256, description: "The whole name, with `*` for any characters and `?` for one: `tenant-*`." },
        match: {
          type: "array",
          items: { type: "string", maxLength: 256 },
          maxItems: 32,
          description: "Names or patterns, of which one must match. Here a pattern leaves out a copy that a restore has made under another name, if it also matches the original, which the label `restored_from` names, and the original still exists.",
        },
        exclude: { type: "array", items: { type: "string", maxLength: 256 }, maxItems: 32, description: "Names or patterns, of which none may match." },
        copies: { type: "boolean", default: false, description: "Whether the patterns of `match` select restored copies too." },
        search: { type: "string", maxLength: 256, description: "A part of the name." },
        labels: {
          type: "object",
          patternProperties: { "^(.*)$": { type: "string", maxLength: 256 } },
          maxProperties: 16,
          description: "Labels that the database has, with these values. `branch_of` and `restored_from` leave out the copies of an earlier database of that name.",
        },
        status: { type: "string", enum: ["active", "hibernating", "waking", "unavailable"] },
        limit: { type: "integer", minimum: 1, maximum: 1000, description: "The most databases on the page: from 1 to 1,000. Default: all." },
        cursor: { type: "string", maxLength: 256, description: "`next_cursor` of the page before. It stays valid while databases are created and deleted. Default: the first page." },
      },
      additionalProperties: false,
    },
    output: { type: "object", properties: ReplicaMap, required: ["databases", "nodes"] },
  },
  scrub: {
    summary: "Verifies replicas now, and repairs damage",
    description: "Joins the same scrub if it is running.",
    input: { type: "object", properties: { name: { type: "string", maxLength: 256, description: "The full name of one database: `myapp_users`. Default: all databases." } }, additionalProperties: false },
    output: { type: "object", properties: RequestedScrub, required: ["id", "started_at", "state", "total", "sound", "mended", "damaged", "differing", "unverified", "unverified_databases", "missing_nodes"] },
  },
  scrubStatus: {
    summary: "Shows the scrubs, damage and repairs",
    input: { type: "object", properties: {}, additionalProperties: false },
    output: { type: "object", properties: ScrubStatus, required: ["oldest_age_seconds", "nodes", "requested", "damaged", "repairs", "silent_nodes"] },
  },
  cancelScrub: {
    summary: "Ends all requested scrubs",
    input: { type: "object", properties: {}, additionalProperties: false },
    output: { type: "object", properties: ScrubStatus, required: ["oldest_age_seconds", "nodes", "requested", "damaged", "repairs", "silent_nodes"] },
  },
  whoami: {
    summary: "Shows what the credential of this request may do",
    input: { type: "object", properties: {}, additionalProperties: false },
    output: { type: "object", properties: WhoamiResult, required: ["app", "scope", "subject", "databases", "may_create", "operator"] },
  },
  createKey: {
    summary: "Registers an API key that you generated yourself; you send only the hash of its secret",
    input: {
      type: "object",
      properties: {
        hash: { pattern: "^sha256:[0-9a-f]{64}$", type: "string", title: "\"sha256:\" and the SHA-256 of the secret, as 64 lower-case hex digits", description: "The hash of an API key's secret." },
        scope: { type: "string", enum: ["read", "write", "admin"], description: "What the key may do. The SDK's default is `write`." },
        name: {
          minLength: 1,
          maxLength: 128,
          pattern: "^[^\\u0000-\\u001f\\u007f-\\u009f]*$",
          description: "A human-readable label for the key.",
          type: "string",
          title: "a label for people, without control characters",
        },
        endsWith: { type: "string", maxLength: 256, description: "Limits the key to this database, which must exist. Deleting the database revokes the key. Default: all databases of the app." },
        app: { type: "string", maxLength: 32, description: "Lets an operator create the key for an app other than the credential's own." },
        databases: {
          maxItems: 1000,
          type: "array",
          items: { minLength: 1, maxLength: 64, type: "string" },
          description: "Limits the key to databases with these names, including databases that are created later. Use either this field or `database`.",
        },
        mayCreate: { type: "boolean", description: "Whether the key may create databases. Default: true for the scopes `write` and `admin`, unless `database` is set." },
        expiresAtMs: { minimum: 0, maximum: 8640000000000000, type: "integer", description: "Default: never." },
      },
      required: ["hash", "scope"],
      additionalProperties: false,
    },
    output: {
      type: "object",
      properties: { key: { type: "object", properties: KeyInfo, required: ["id", "app", "scope", "databases", "may_create", "expires_at", "created_at", "created_by", "revoked"] } },
      required: ["key"],
    },
  },
  createToken: {
    summary: "Creates a short-lived token for one database",
    description: "The token stops working if the database is deleted or the caller's key becomes invalid.",
    input: {
      type: "object",
      properties: {
        database: { type: "string", maxLength: 256, description: "The name of a database: at most 64 lower-case letters, digits, `-` and `_`. It starts with a letter or a digit." },
        scope: { type: "string", enum: ["read", "write"], default: "read", description: "What the token may do." },
        lifeMs: { type: "integer", description: "The token's lifetime, from a second to a day. The token expires no later than the credential that creates it. Default: 15 minutes." },
        rowsOnly: { type: "boolean", default: false, description: "Makes a narrow token, as a browser needs it. It only reads and writes rows: no DDL, export, jobs, status or settings." },
        tables: {
          type: "array",
          items: { type: "string", minLength: 1, maxLength: 256, description: "The name of a table or view, without quotes." },
          minItems: 1,
          maxItems: 100,
          description: "The only tables and views that the token's statements may name. It makes the token narrow. Default: all.",
        },
      },
      required: ["database"],
      additionalProperties: false,
    },
    output: { type: "object", properties: TokenInfo, required: ["token", "database", "scope", "expires_at"] },
  },
  listKeys: {
    summary: "Lists the API keys of this app, including revoked keys; hashes are never shown",
    input: {
      type: "object",
      properties: {
        app: { type: "string", maxLength: 32, description: "For operators, who otherwise get all apps." },
        opening: { type: "string", maxLength: 256, description: "Lists only the keys that have this database in their `databases` list." },
      },
      additionalProperties: false,
    },
    output: {
      type: "object",
      properties: { keys: { type: "array", items: { type: "object", properties: KeyInfo, required: ["id", "app", "scope", "databases", "may_create", "expires_at", "created_at", "created_by", "revoked"] } } },
      required: ["keys"],
    },
  },
  revokeKey: {
    summary: "Revokes an API key permanently, on every node and gateway",
    input: {
      type: "object",
      properties: { id: { pattern: "^[A-Za-z0-9]{1,64}$", type: "string", title: "the id of an API key: the part between \"dbc_\" and the next \"_\"", description: "The id of an API key." } },
      required: ["id"],
      additionalProperties: false,
    },
    output: {
      type: "object",
      properties: { key: { type: "object", properties: KeyInfo, required: ["id", "app", "scope", "databases", "may_create", "expires_at", "created_at", "created_by", "revoked"] } },
      required: ["key"],
    },
  },
  jobs: {
    summary: "Lists running and recent jobs; the full list needs the scope `admin`, but `read` is enough to look up one job",
    description: "Finished jobs are listed for one day. With `state=running`, the scope `write` gets the jobs that copy a database, with empty ids.",
    input: {
      type: "object",
      properties: {
        job: { type: "string", pattern: "^[0-9a-f]{32}$", title: "32 random hex digits" },
        state: { type: "string", enum: ["running", "done", "failed"] },
        limit: { type: "integer", minimum: 1, maximum: 1000, default: 100 },
      },
      additionalProperties: false,
    },
    output: { type: "object", properties: JobList, required: ["jobs", "unreachable"] },
  },
  transfer: {
    summary: "Shows the progress or result of a job",
    description: "It responds when the caller can go on, or after a second.",
    input: {
      type: "object",
      properties: { transfer: { type: "string", pattern: "^[A-Za-z0-9]{4,80}-[0-9a-f]{32}$", title: "the id that an export or import was answered with", description: "Names the job and its node." } },
      required: ["transfer"],
      additionalProperties: false,
    },
    output: { type: "object", properties: TransferStatus, required: ["transfer", "phase", "bytes"] },
  },
  endTransfer: {
    summary: "Cancels a job if it is still running, and deletes the job's temporary file",
    input: {
      type: "object",
      properties: { transfer: { type: "string", pattern: "^[A-Za-z0-9]{4,80}-[0-9a-f]{32}$", title: "the id that an export or import was answered with", description: "Names the job and its node." } },
      required: ["transfer"],
      additionalProperties: false,
    },
    output: { type: "object", properties: { ended: { type: "boolean", const: true } }, required: ["ended"] },
  },
  export: {
    summary: "Starts an export that you download in parts",
    description: "The file has what the database holds now.",
    input: {
      type: "object",
      properties: {
        database: { type: "string", maxLength: 256, description: "The name of a database: at most 64 lower-case letters, digits, `-` and `_`. It starts with a letter or a digit." },
        job: { type: "string", pattern: "^[0-9a-f]{32}$", title: "32 random hex digits", description: "The same id gives the same job, so the request can be retried. Default: the node chooses one." },
        repeated: { type: "boolean", description: "An earlier request with this id may have begun the job. While a node is silent, a failure is then `OUTCOME_UNKNOWN`." },
        format: { type: "string", enum: ["sqlite", "sql", "csv"], default: "sqlite", description: "How a database is written into a file: as a SQLite database, as SQL text, or one table as CSV." },
        table: { type: "string", maxLength: 1024, description: "The table to write as CSV." },
        spreadsheet: { type: "boolean", default: false, description: "CSV for a spreadsheet: a text such as `=1+1` or `007` gets an apostrophe before it, and stays a text." },
      },
      required: ["database", "format"],
      additionalProperties: false,
    },
    output: { type: "object", properties: TransferStatus, required: ["transfer", "phase", "bytes"] },
  },
  readPart: {
    summary: "Downloads up to 1 MiB of an export whose phase is `ready`; `at` is the byte offset",
    input: {
      type: "object",
      properties: {
        transfer: { type: "string", pattern: "^[A-Za-z0-9]{4,80}-[0-9a-f]{32}$", title: "the id that an export or import was answered with", description: "Names the job and its node." },
        at: { type: "integer", minimum: 0 },
      },
      required: ["transfer", "at"],
      additionalProperties: false,
    },
  },
  import: {
    summary: "Starts the import of a file that you upload in parts",
    input: {
      type: "object",
      properties: {
        database: { type: "string", maxLength: 256, description: "The name of a database: at most 64 lower-case letters, digits, `-` and `_`. It starts with a letter or a digit." },
        job: { type: "string", pattern: "^[0-9a-f]{32}$", title: "32 random hex digits", description: "The same id gives the same job, so the request can be retried. Default: the node chooses one." },
        repeated: { type: "boolean", description: "An earlier request with this id may have begun the job. While a node is silent, a failure is then `OUTCOME_UNKNOWN`." },
        replace: {
          type: "boolean",
          description: "The file takes the place of the database of this name, once all its replicas have it. That takes the scope `admin`. Default: false: a database that has tables is left as it is.",
        },
        bytes: { type: "integer", minimum: 0, description: "The size of the file. A node refuses a file that is too large before it is sent." },
        wake: { type: "boolean", default: true, description: "Whether the new database is woken at once. With `false`, it sleeps until its first write, and can be read meanwhile. That is much cheaper." },
        format: { type: "string", enum: ["sql", "csv"], description: "What a text file is. A SQLite file is known by its first bytes. Default: found from the content." },
        encoding: { type: "string", maxLength: 64, description: "Such as `utf-8`, `utf-16le`, `windows-1252` or `shift_jis`. Default: a byte order mark, else UTF-8, else windows-1252." },
        table: { type: "string", maxLength: 1024, minLength: 1, description: "CSV: the name of the table. Default: the name of the database." },
        separator: { type: "string", maxLength: 64, description: "CSV: one character, or `tab`. Default: a comma, semicolon, tab or `|`, whichever fits." },
        skip: { type: "integer", minimum: 0, description: "CSV: how many lines stand above the header. Default: the titles that are found." },
        decimal: { type: "string", enum: [".", ","], description: "CSV: the character before the fraction of a number. Default: found for each column." },
      },
      required: ["database"],
      additionalProperties: false,
    },
    output: { type: "object", properties: TransferStatus, required: ["transfer", "phase", "bytes"] },
  },
  writePart: {
    summary: "Uploads 1 MiB of a file at the byte offset `at`; to end the upload, send a shorter or empty part",
    input: {
      type: "object",
      properties: {
        transfer: { type: "string", pattern: "^[A-Za-z0-9]{4,80}-[0-9a-f]{32}$", title: "the id that an export or import was answered with", description: "Names the job and its node." },
        at: { type: "integer", minimum: 0 },
        bytes: {},
      },
      required: ["transfer", "at", "bytes"],
      additionalProperties: false,
    },
    output: { type: "object", properties: { received: { type: "boolean", const: true } }, required: ["received"] },
  },
  backups: {
    summary: "Shows the latest backup of each database of this app, including deleted databases",
    input: {
      type: "object",
      properties: {
        prefix: { type: "string", maxLength: 256, description: "The beginning of the name." },
        pattern: { type: "string", maxLength: 256, description: "The whole name, with `*` for any characters and `?` for one: `tenant-*`." },
        match: {
          type: "array",
          items: { type: "string", maxLength: 256 },
          maxItems: 32,
          description: "Names or patterns, of which one must match. Here a pattern leaves out a copy that a restore has made under another name, if it also matches the original, which the label `restored_from` names, and the original still exists.",
        },
        exclude: { type: "array", items: { type: "string", maxLength: 256 }, maxItems: 32, description: "Names or patterns, of which none may match." },
        copies: { type: "boolean", default: false, description: "Whether the patterns of `match` select restored copies too." },
        search: { type: "string", maxLength: 256, description: "A part of the name." },
        labels: {
          type: "object",
          patternProperties: { "^(.*)$": { type: "string", maxLength: 256 } },
          maxProperties: 16,
          description: "Labels that the database has, with these values. `branch_of` and `restored_from` leave out the copies of an earlier database of that name.",
        },
        status: { type: "string", enum: ["active", "hibernating", "waking", "unavailable"] },
        limit: { type: "integer", minimum: 1, maximum: 1000, description: "The most databases on the page: from 1 to 1,000. Default: all." },
        cursor: { type: "string", maxLength: 256, description: "`next_cursor` of the page before. It stays valid while databases are created and deleted. Default: the first page." },
        exists: { type: "boolean", description: "If true, lists only existing databases. If false, lists only deleted databases. Default: both." },
      },
      additionalProperties: false,
    },
    output: {
      type: "object",
      properties: {
        next_cursor: { type: ["string", "null"], description: "The `cursor` of the next page; null on the last. Absent if the request had no filter, limit or cursor." },
        databases: { type: "array", items: { type: "object", properties: BackupSummary, required: ["database", "exists", "backups", "stored_bytes", "last"] } },
      },
      required: ["databases"],
    },
  },
  backupsOf: {
    summary: "Lists all backups of an existing or deleted database",
    description: "The backup with the oldest data comes first.",
    input: {
      type: "object",
      properties: { database: { type: "string", maxLength: 256, description: "The name of a database: at most 64 lower-case letters, digits, `-` and `_`. It starts with a letter or a digit." } },
      required: ["database"],
      additionalProperties: false,
    },
    output: { type: "object", properties: { backups: { type: "array", items: { type: "object", properties: BackupInfo, required: ["taken_at", "stored_bytes", "generation"] } } }, required: ["backups"] },
  },
  backup: {
    summary: "Starts a job that backs up a database if its data has changed since the last backup",
    input: {
      type: "object",
      properties: {
        database: { type: "string", maxLength: 256, description: "The name of a database: at most 64 lower-case letters, digits, `-` and `_`. It starts with a letter or a digit." },
        job: { type: "string", pattern: "^[0-9a-f]{32}$", title: "32 random hex digits", description: "The same id gives the same job, so the request can be retried. Default: the node chooses one." },
        repeated: { type: "boolean", description: "An earlier request with this id may have begun the job. While a node is silent, a failure is then `OUTCOME_UNKNOWN`." },
      },
      required: ["database"],
      additionalProperties: false,
    },
    output: { type: "object", properties: TransferStatus, required: ["transfer", "phase", "bytes"] },
  },
  checkBackups: {
    summary: "Starts a job that verifies the backups of a database",
    description: "It reads all of them, and opens the latest one as a database.",
    input: {
      type: "object",
      properties: {
        database: { type: "string", maxLength: 256, description: "The name of a database: at most 64 lower-case letters, digits, `-` and `_`. It starts with a letter or a digit." },
        job: { type: "string", pattern: "^[0-9a-f]{32}$", title: "32 random hex digits", description: "The same id gives the same job, so the request can be retried. Default: the node chooses one." },
        repeated: { type: "boolean", description: "An earlier request with this id may have begun the job. While a node is silent, a failure is then `OUTCOME_UNKNOWN`." },
      },
      required: ["database"],
      additionalProperties: false,
    },
    output: { type: "object", properties: TransferStatus, required: ["transfer", "phase", "bytes"] },
  },
  previewRestore: {
    summary: "Shows which state of the database a restore would produce, without changing anything",
    input: {
      type: "object",
      properties: {
        database: { type: "string", maxLength: 256, description: "The name of a database: at most 64 lower-case letters, digits, `-` and `_`. It starts with a letter or a digit." },
        atMs: {
          minimum: 0,
          maximum: 8640000000000000,
          type: "integer",
          description: "What the database held at this time. Default: a branch: the present. A restore: the latest state, but it cannot replace a working database with itself.",
        },
        network: {
          type: "string",
          pattern: "^[0-9a-f]{32}$",
          title: "the id of a network: 32 hex digits",
          description: "The id of the network that made the backup. Use it to restore from an earlier network that used the same backup store. Default: this network if it has a non-empty backup of the database; otherwise any other network.",
        },
      },
      required: ["database"],
      additionalProperties: false,
    },
    output: { type: "object", properties: RestorePreview, required: ["time", "generation", "has_ended", "is_present", "notes"] },
  },
  restore: {
    summary: "Starts a job that restores a database from its backups, under the name given in `as`",
    input: {
      type: "object",
      properties: {
        database: { type: "string", maxLength: 256, description: "The name of a database: at most 64 lower-case letters, digits, `-` and `_`. It starts with a letter or a digit." },
        job: { type: "string", pattern: "^[0-9a-f]{32}$", title: "32 random hex digits", description: "The same id gives the same job, so the request can be retried. Default: the node chooses one." },
        repeated: { type: "boolean", description: "An earlier request with this id may have begun the job. While a node is silent, a failure is then `OUTCOME_UNKNOWN`." },
        atMs: {
          minimum: 0,
          maximum: 8640000000000000,
          type: "integer",
          description: "What the database held at this time. Default: a branch: the present. A restore: the latest state, but it cannot replace a working database with itself.",
        },
        before: { type: "string", maxLength: 64, description: "In place of a time: the state just before the write at this position, such as `1.0.5812`." },
        as: { type: "string", maxLength: 256, description: "The name of the new database. In the SDK, it defaults to the name of the original database." },
        replace: { type: "boolean", default: false, description: "Whether the restore may replace a database that has tables." },
        network: {
          type: "string",
          pattern: "^[0-9a-f]{32}$",
          title: "the id of a network: 32 hex digits",
          description: "The id of the network that made the backup. Use it to restore from an earlier network that used the same backup store. Default: this network if it has a non-empty backup of the database; otherwise any other network.",
        },
        wake: { type: "boolean", default: true, description: "Whether the new database is woken at once. With `false`, it sleeps until its first write, and can be read meanwhile. That is much cheaper." },
      },
      required: ["database", "as"],
      additionalProperties: false,
    },
    output: { type: "object", properties: TransferStatus, required: ["transfer", "phase", "bytes"] },
  },
  history: {
    summary: "Lists the writes of an existing or deleted database, newest first",
    description: "The response contains one page.",
    input: {
      type: "object",
      properties: {
        database: { type: "string", maxLength: 256, description: "The name of a database: at most 64 lower-case letters, digits, `-` and `_`. It starts with a letter or a digit." },
        sinceMs: { minimum: 0, maximum: 8640000000000000, type: "integer" },
        untilMs: { minimum: 0, maximum: 8640000000000000, type: "integer" },
        match: { type: "string", maxLength: 256, description: "Only statements that show this text. The search ignores case, spacing and the quotes around names." },
        minRows: { type: "integer", minimum: 0, description: "Only writes that are known to have changed at least this many rows." },
        values: { type: "boolean", default: false, description: "Whether literals and arguments are shown." },
        limit: { type: "integer", minimum: 1, maximum: 1000, default: 100, description: "The page size. A page can be longer, because writes with the same position stay together." },
        cursor: { type: "string", maxLength: 64, description: "`cursor` of the page before." },
        after: { type: "string", maxLength: 64, description: "Only writes after this position, for a caller that follows the history." },
      },
      required: ["database"],
      additionalProperties: false,
    },
    output: { type: "object", properties: HistoryPage, required: ["entries", "gaps", "cursor"] },
  },
  purgeHistory: {
    summary: "Starts a job that backs up a database, and then deletes its earlier states, in the backup store and on the nodes",
    input: {
      type: "object",
      properties: {
        database: { type: "string", maxLength: 256, description: "The name of a database: at most 64 lower-case letters, digits, `-` and `_`. It starts with a letter or a digit." },
        job: { type: "string", pattern: "^[0-9a-f]{32}$", title: "32 random hex digits", description: "The same id gives the same job, so the request can be retried. Default: the node chooses one." },
        repeated: { type: "boolean", description: "An earlier request with this id may have begun the job. While a node is silent, a failure is then `OUTCOME_UNKNOWN`." },
      },
      required: ["database"],
      additionalProperties: false,
    },
    output: { type: "object", properties: TransferStatus, required: ["transfer", "phase", "bytes"] },
  },
  branch: {
    summary: "Starts a job that copies a database's current or past state into a new database",
    input: {
      type: "object",
      properties: {
        database: { type: "string", maxLength: 256, description: "The name of a database: at most 64 lower-case letters, digits, `-` and `_`. It starts with a letter or a digit." },
        job: { type: "string", pattern: "^[0-9a-f]{32}$", title: "32 random hex digits", description: "The same id gives the same job, so the request can be retried. Default: the node chooses one." },
        repeated: { type: "boolean", description: "An earlier request with this id may have begun the job. While a node is silent, a failure is then `OUTCOME_UNKNOWN`." },
        atMs: {
          minimum: 0,
          maximum: 8640000000000000,
          type: "integer",
          description: "What the database held at this time. Default: a branch: the present. A restore: the latest state, but it cannot replace a working database with itself.",
        },
        before: { type: "string", maxLength: 64, description: "In place of a time: the state just before the write at this position, such as `1.0.5812`." },
        as: { type: "string", maxLength: 256, description: "The name of the branch." },
        expiresAtMs: { minimum: 0, maximum: 8640000000000000, type: "integer", description: "When the nodes delete the branch. Default: never." },
        labels: { type: "object", additionalProperties: { type: "string" }, maxProperties: 1024, description: "Its labels from its first moment, beside `branch_of`. They take the scope `admin`." },
        wake: { type: "boolean", default: true, description: "Whether the new database is woken at once. With `false`, it sleeps until its first write, and can be read meanwhile. That is much cheaper." },
      },
      required: ["database", "as"],
      additionalProperties: false,
    },
    output: { type: "object", properties: TransferStatus, required: ["transfer", "phase", "bytes"] },
  },
  promote: {
    summary: "Starts a job that overwrites one database (field `as`) with a copy of another (field `database`)",
    input: {
      type: "object",
      properties: {
        database: { type: "string", maxLength: 256, description: "The name of a database: at most 64 lower-case letters, digits, `-` and `_`. It starts with a letter or a digit." },
        job: { type: "string", pattern: "^[0-9a-f]{32}$", title: "32 random hex digits", description: "The same id gives the same job, so the request can be retried. Default: the node chooses one." },
        repeated: { type: "boolean", description: "An earlier request with this id may have begun the job. While a node is silent, a failure is then `OUTCOME_UNKNOWN`." },
        as: { type: "string", maxLength: 256, description: "The database that is replaced." },
        force: { type: "boolean", default: false, description: "Replaces it even if it may have writes that the copy lacks." },
      },
      required: ["database", "as"],
      additionalProperties: false,
    },
    output: { type: "object", properties: TransferStatus, required: ["transfer", "phase", "bytes"] },
  },
  networkStatus: {
    summary: "Lists the nodes of the network",
    input: { type: "object", properties: {}, additionalProperties: false },
    output: { type: "object", properties: NetworkStatus, required: ["nodes", "level"] },
  },
}
