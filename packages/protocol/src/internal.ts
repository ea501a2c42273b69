// Names that only dbcluster's own packages use. Any release may change them.

export { lifeIdOf } from './database-life.js'
export {
  COPY_PIECE_BYTES,
  type CopyPiece,
  CopyPieceSchema,
  FETCHED_SEED_MAX_BYTES,
  FILE_PROTOCOL,
  type FileRequest,
  FileRequestSchema,
  type PieceRequest,
} from './file-requests.js'
export type { NarrowRights } from './forward.js'
export { SET_BACK_STEP, setBacksOf } from './history.js'
export { HISTORY_FILL_PROTOCOL, type HistoryFill, HistoryFillSchema } from './history-fill.js'
export {
  ANCESTORS_LEVEL,
  CHANGED_REPORTS_LEVEL,
  CHECKSUM_LEVEL,
  OLDEST_LEVEL,
  QUARANTINE_QUESTION_LEVEL,
  SET_BACK_LEVEL,
  UPGRADE_ADVICE,
} from './levels.js'
export type { CopyPlan } from './messages/copy.js'
export { type FieldForm, type FieldTable, levelFor, OPERATION_FIELDS } from './operations/field-traits.js'
export { endOfString } from './parse-json.js'
export {
  QUARANTINE_PROTOCOL,
  QUARANTINE_QUESTION_MAX,
  type QuarantinedReplicas,
  QuarantinedReplicasSchema,
} from './quarantine-question.js'
export {
  REMOTE_READ_MAX_BYTES,
  REMOTE_READ_PROTOCOL,
  REMOTE_READS_MAX,
  type RemoteOutcome,
  type RemoteRead,
  RemoteReadsSchema,
} from './remote-reads.js'
export { EMPTY_HASH, lacksMigration, readStamp, type StampRecord } from './schema-stamp.js'
export { type Heir, type NamedSetting, SETTING_ROWS, SETTINGS, type Setting } from './settings.js'
export { effectOf, SETTING_KINDS, writtenSetting } from './settings-forms.js'
export { SETTINGS_FIELDS } from './settings-schema.js'
export { SYNC_FRAME_BYTES, SYNC_PAGE_BYTES, SYNC_PART_PAGES, type SyncClaim } from './sync.js'
