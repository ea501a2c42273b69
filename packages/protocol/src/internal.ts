// Names that only dbcluster's own packages use. Any release may change them.

export type { ValueFormat } from './encoding/json-rows.js'
export { endOfString } from './encoding/parse-json.js'
export {
  LIFE_END_LEVEL,
  LOG_END_LEVEL,
  NARROW_POSITION_LEVEL,
  OLDEST_LEVEL,
  UNCOMPARED_LEVEL,
  UPGRADE_ADVICE,
} from './levels.js'
export type { CopyPlan } from './messages/copy.js'
export { isStatementFailure } from './operations/across.js'
export { type FieldForm, type FieldTable, levelFor, OPERATION_FIELDS } from './operations/field-traits.js'
export { SET_BACK_STEP, setBacksOf } from './operations/results/history.js'
export {
  COPY_PIECE_BYTES,
  type CopyPiece,
  CopyPieceSchema,
  FETCHED_SEED_MAX_BYTES,
  FILE_PROTOCOL,
  type FileRequest,
  FileRequestSchema,
  type PieceRequest,
} from './peers/file-requests.js'
export { HISTORY_FILL_PROTOCOL, type HistoryFill, HistoryFillSchema } from './peers/history-fill.js'
export { LOG_END_PROTOCOL, LogEndAnswerSchema, LogEndQuestionSchema } from './peers/log-end-question.js'
export { PAGE_LOG_PROTOCOL, type PageLogOffer, PageLogRequestSchema } from './peers/page-log-requests.js'
export {
  QUARANTINE_PROTOCOL,
  QUARANTINE_QUESTION_MAX,
  type QuarantinedReplicas,
  QuarantinedReplicasSchema,
} from './peers/quarantine-question.js'
export {
  SLEEPERS_PROTOCOL,
  SleeperRequestSchema,
  type SleeperShare,
  type SleepQuestions,
} from './peers/sleeper-requests.js'
export { BRANCH_POINTS_MAX } from './records/copy-sources.js'
export { hasLifeEnded, isOfLife, type LifeMark, lifeIdOf, presentLifeOf } from './records/database-life.js'
export { EMPTY_HASH, lacksMigration, readStamp, type StampRecord } from './records/schema-stamp.js'
export { SYNC_FRAME_BYTES, SYNC_PAGE_BYTES, SYNC_PART_PAGES, type SyncClaim, type SyncMark } from './records/sync.js'
export type { RawRequest } from './requests/client-protocol.js'
export { RawClientHeadSchema, type RawHead } from './requests/client-protocol-schema.js'
export { type NarrowRights, RawForwardHeadSchema } from './requests/forward.js'
export {
  decodeRawResponse,
  decodeWithBody,
  encodeWithBody,
  isJsonMessage,
  isRawResult,
  RAW_MAX_CHARS,
  type RawForms,
  type RawResult,
} from './requests/raw-request.js'
export { type Heir, type NamedSetting, SETTING_ROWS, SETTINGS, type Setting } from './settings/settings.js'
export { effectOf, SETTING_KINDS, writtenSetting } from './settings/settings-forms.js'
export { SETTINGS_FIELDS } from './settings/settings-schema.js'
