import { checkDatabaseName, DbClusterError, OPERATION_FIELDS, timeLimitMs } from '@dbcluster/protocol/client'
import delay from 'delay'
import type { SettingsChange } from '../generated/operations.js'
import { CALL_OPTIONS, type Caller, type CallOptions, callOptionsOf } from './caller.js'
import { checkCredentialOptions, checkOptions, type OptionNames } from './check-options.js'
import { Database } from './database.js'
import { type CreatedKey, createKeySecret, type KeyOptions } from './keys.js'
import { timeOf } from './moment.js'
import { fieldsFrom, type OptionsOf, optionNames } from './options.js'
import { randomId } from './random-id.js'
import { worthAnotherAttempt } from './retry.js'
import { toCamelCase, toNodeSettings } from './spelling.js'

/** Settings of `client.databases.create`. `timeoutMs` covers all retries, and is 60 s by default. */
export interface CreateOptions extends OptionsOf<'create'>, CallOptions {
  /** Its settings from its first moment. They take an `admin` key. */
  readonly settings?: Omit<SettingsChange, 'labels'> | undefined
  /** Also makes an API key that opens only this database, and ends with it. It takes an `admin` key for the whole app. */
  readonly key?: boolean | Omit<KeyOptions, 'database' | 'databases' | 'mayCreate'> | undefined
}

const CREATE_OPTIONS: OptionNames<CreateOptions> = optionNames('create', {
  ...CALL_OPTIONS,
  settings: ['expires', ...Object.keys(OPERATION_FIELDS.create.settings?.fields ?? {})].join(' '),
  key: 'keyScope scope',
})

// The key of a sign-up does not choose its databases.
const { database: _, databases: __, mayCreate: ___, ...KEY_OPTIONS } = optionNames('createKey', {})

/** The outcome of a sign-up. */
export interface CreatedDatabase {
  readonly database: Database
  /** False: an earlier call with the same `owner` and arguments has made it. Its rows, labels and settings are left as they are. */
  readonly created: boolean
  /** The new key, if one was asked for. */
  readonly key?: CreatedKey
}

/** Between two rounds of the transport's own retries. */
const PAUSE_MS = 250
/** A node that stops or starts causes these too. */
const DISTURBED = ['CREATION_FAILED', 'TIMEOUT']

/** Repeats a sign-up until it has an outcome or its time is over. A node's restart takes longer than the transport retries. */
export const signUp = async (caller: Caller, name: string, options: CreateOptions = {}): Promise<CreatedDatabase> => {
  const check = options?.key ? checkCredentialOptions : checkOptions
  check('create', options, CREATE_OPTIONS)
  const { settings, key, timeoutMs = timeLimitMs('create') } = options
  if (key) checkCredentialOptions('key', key, KEY_OPTIONS)
  const { name: keyName, scope = 'write', expiresAt } = typeof key === 'object' ? (key ?? {}) : {}
  const secret = key ? await createKeySecret() : undefined
  const wanted = {
    scope,
    ...(keyName !== undefined && { name: keyName }),
    ...(expiresAt !== undefined && { expiresAtMs: timeOf(expiresAt) }),
  }
  const operation = {
    op: 'create',
    database: checkDatabaseName(name),
    call: randomId(),
    ...fieldsFrom('create', options),
    ...(settings && { settings: toNodeSettings(settings) }),
    ...(secret && { key: { hash: secret.hash, ...wanted } }),
  } as const
  const untilMs = performance.now() + timeoutMs
  let isInDoubt = false
  for (let leftMs = timeoutMs; ; ) {
    try {
      const { result } = await caller.call<'create'>(operation, {
        ...callOptionsOf(options),
        timeoutMs: Math.min(leftMs, timeLimitMs('create')),
      })
      const made = secret &&
        result.key && { key: toCamelCase<CreatedKey>({ ...result.key, key: secret.keyOf(result.key.id) }) }
      return { database: new Database(name, caller), created: result.created, ...made }
    } catch (thrown) {
      // A transport reports an earlier attempt's unknown outcome, with the last error as its cause.
      const { code, message, cause } = thrown as DbClusterError
      const last = code === 'OUTCOME_UNKNOWN' && cause instanceof DbClusterError ? cause : (thrown as DbClusterError)
      isInDoubt ||= code === 'OUTCOME_UNKNOWN'
      // The name belongs to another database, so no attempt can still take it.
      if (last.code === 'CONFLICT') throw last
      const mayPass = DISTURBED.includes(last.code) || (isInDoubt && last.code === 'INSUFFICIENT_NODES')
      leftMs = Math.floor(untilMs - performance.now()) - PAUSE_MS
      if (leftMs > PAUSE_MS && (mayPass || worthAnotherAttempt(last.code, false))) {
        await delay(PAUSE_MS)
        continue
      }
      if (!isInDoubt) throw thrown
      throw new DbClusterError('OUTCOME_UNKNOWN', `${name} may have been created: ${message}`, {
        hint: options.owner
          ? 'repeat the call with the same arguments'
          : 'check whether the database exists. With an owner, a sign-up can be repeated',
        cause: last,
      })
    }
  }
}
