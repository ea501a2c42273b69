import { parseApiKey } from '@dbcluster/auth'
import {
  type AuditAction,
  type AuditEntry,
  type AuditLog,
  type ClientResponse,
  isJobFailure,
  OPERATIONS,
  type Operation,
  SETTING_NAMES,
  type SettingsChange,
} from '@dbcluster/protocol'
import type { RequestContext } from '@dbcluster/replica'

/** What is known about a request when it ends. Parts that could not be decoded are absent. */
export type Call = Pick<RequestContext, 'from' | 'hops'> & Partial<RequestContext>

/** The maximum number of refused requests that are logged per second. Further refusals are only counted. */
const REFUSALS_PER_SECOND = 20

const REFUSALS: ReadonlySet<string> = new Set(['UNAUTHENTICATED', 'FORBIDDEN'])

/** Writes requests to the audit log. A request is logged by the node that received it from the client, and not again after forwarding. */
export class AuditTrail {
  readonly #log: AuditLog
  readonly #nowMs: () => number
  #second = 0
  #refusals = 0
  #suppressed = 0

  constructor(log: AuditLog, nowMs: () => number) {
    this.#log = log
    this.#nowMs = nowMs
  }

  /** Logs a request that has ended. A request that started a job is skipped, because the job runner logs the job's outcome. */
  answered(call: Call, response: ClientResponse): void {
    if (call.hops > 0 || (!response.ok && isJobFailure(response.error))) return
    const action = call.request === undefined ? undefined : actionOf(call.request.operation)
    const code = response.ok ? undefined : response.error.code
    if (code !== undefined && REFUSALS.has(code)) return this.#refused(call, action ?? 'access', code)
    if (action === undefined || (response.ok && 'job' in (response.result as object))) return
    const key = response.ok ? (response.result as { readonly key?: { readonly id: string } }).key?.id : undefined
    this.#log.record({
      ...aboutCall(call),
      action,
      outcome: code === undefined ? 'done' : 'failed',
      code,
      ...(key && { key }),
    })
  }

  /** Records the creation of a database, or the failed attempt. */
  creation(call: Call, code?: string): void {
    this.#log.record({ ...aboutCall(call), action: 'createDatabase', outcome: outcomeOf(code), code })
  }

  #refused(call: Call, action: AuditAction, code: string): void {
    const second = Math.floor(this.#nowMs() / 1_000)
    if (second !== this.#second) [this.#second, this.#refusals] = [second, 0]
    this.#refusals += 1
    if (this.#refusals > REFUSALS_PER_SECOND) {
      this.#suppressed += 1
      return
    }
    const suppressed = this.#suppressed === 0 ? undefined : this.#suppressed
    this.#suppressed = 0
    this.#log.record({ ...aboutCall(call), action, outcome: 'refused', code, suppressed })
  }
}

/** Returns the action under which an operation appears in the audit log, or undefined if it is not logged. */
const actionOf = (operation: Operation): AuditAction | undefined => {
  if (operation.op === 'sync' && operation.step === 'export' && operation.from === 0) return OPERATIONS.export.audit
  if (operation.op !== 'reservations') return OPERATIONS[operation.op].audit
  // A `reservations` request that releases no names is only a poll or a step of a restore.
  return operation.release?.length ? 'releaseNames' : undefined
}

type About = Omit<AuditEntry, 'action' | 'outcome' | 'code' | 'suppressed'>

/** The audit outcome of a job or of a database's creation. @param code the error code, if the work failed */
export const outcomeOf = (code: string | undefined): AuditEntry['outcome'] =>
  code === undefined ? 'done' : code === 'QUOTA_EXCEEDED' ? 'refused' : 'failed'

/** Returns the fields of an audit entry that describe the caller and the request. */
export const aboutCall = ({ from, request, principal }: Call): About => {
  const operation = request?.operation
  return {
    operation: operation?.op,
    app: principal?.app,
    subject: principal?.subject ?? claimedKey(request?.credential),
    database:
      operation !== undefined && 'database' in operation ? operation.database.slice(0, DATABASE_MAX_CHARS) : undefined,
    as: operation !== undefined && 'as' in operation ? operation.as.slice(0, DATABASE_MAX_CHARS) : undefined,
    key: operation !== undefined && 'id' in operation ? operation.id : undefined,
    node: operation !== undefined && 'peerId' in operation ? operation.peerId : undefined,
    settings: operation?.op === 'changeSettings' ? describeChange(operation) : undefined,
    names: namesOf(operation)?.toString().slice(0, CHANGE_MAX_CHARS),
    requestId: request?.requestId,
    from,
  }
}

const namesOf = (operation: Operation | undefined): string | readonly string[] | undefined => {
  if (operation?.op === 'scrub') return operation.name
  return operation?.op === 'reservations' ? operation.release : undefined
}

/** Database names in the audit log are truncated to this length. Only invalid names are longer. */
const DATABASE_MAX_CHARS = 80

/** The maximum length of the `settings` and `names` fields of an audit entry. Invalid requests are logged too, and they can be huge. */
const CHANGE_MAX_CHARS = 1_500
/** The order in which settings are logged. Labels come last, so that truncating a long entry removes only labels. */
const LABELS_LAST = [...SETTING_NAMES.filter((name) => name !== 'labels'), 'labels']

/** Formats a change of settings for the audit log. Label values are omitted, because they may contain tenants' data. */
const describeChange = ({ labels, ...others }: SettingsChange): string =>
  JSON.stringify({ labels: labels && Object.keys(labels), ...others }, LABELS_LAST).slice(0, CHANGE_MAX_CHARS)

/** Returns the id of an API key without verifying the key. The id is not secret. Logging it tells operators which key a refused caller tried. */
const claimedKey = (credential: string | undefined): string | undefined => {
  const id = credential === undefined ? undefined : parseApiKey(credential)?.id
  return id === undefined ? undefined : `unproven key:${id}`
}
