import { checkDatabaseName, DbClusterError, SETTING_NAMES, type SignUp, timeLimitMs } from '@dbcluster/protocol/client'
import { CALL_OPTIONS, type Caller, type CallOptions, callOptionsOf, randomId } from './caller.js'
import { checkOptions, type OptionNames } from './check-options.js'
import { Database } from './database.js'
import { type CreatedKey, createKeySecret, type KeyOptions, OWN_KEY_OPTIONS } from './keys.js'
import { timeOf } from './moment.js'
import { worthAnotherAttempt } from './retry.js'

/** Settings of `client.databases.create`. `timeoutMs` covers all retries, and is 60 s by default. */
export interface CreateOptions extends Loose<SignUp>, CallOptions {
  /** Also makes an API key that opens only this database, and ends with it. It takes an `admin` key for the whole app. */
  readonly key?: boolean | Omit<KeyOptions, 'database' | 'databases' | 'mayCreate'> | undefined
}
type Loose<T> = { readonly [K in keyof T]?: T[K] | undefined }

const CREATE_OPTIONS: OptionNames<CreateOptions> = {
  ...CALL_OPTIONS,
  from: 'template',
  labels: '',
  settings: ['expires', ...SETTING_NAMES.filter((name) => name !== 'labels')].join(' '),
  owner: '',
  key: 'keyScope scope',
}

/** The outcome of a sign-up. */
export interface CreatedDatabase {
  readonly database: Database
  /** False: an earlier call with the same arguments has made it. Its rows, labels and settings are left as they are. */
  readonly created: boolean
  /** The new key, if one was asked for. With `created: false`, only a call with `owner` gets one. */
  readonly key?: CreatedKey
}

/** Between two rounds of the transport's own retries. */
const PAUSE_MS = 250
/** A node that stops or starts causes these too. */
const DISTURBED = ['CREATION_FAILED', 'TIMEOUT']

/** Repeats a sign-up until it has an outcome or its time is over. A node's restart takes longer than the transport retries. */
export const signUp = async (caller: Caller, name: string, options: CreateOptions = {}): Promise<CreatedDatabase> => {
  checkOptions('create', options, CREATE_OPTIONS)
  const { from, labels, settings, owner, key, timeoutMs = timeLimitMs('create') } = options
  if (key) checkOptions('key', key, OWN_KEY_OPTIONS)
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
    ...(from !== undefined && { from: checkDatabaseName(from) }),
    ...(labels && { labels }),
    ...(settings && { settings }),
    ...(owner !== undefined && { owner }),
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
      const made = secret && result.key && { key: { ...result.key, key: secret.keyOf(result.key.id) } }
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
        await new Promise((resolve) => setTimeout(resolve, PAUSE_MS))
        continue
      }
      if (!isInDoubt) throw thrown
      throw new DbClusterError('OUTCOME_UNKNOWN', `${name} may have been created: ${message}`, {
        hint: 'repeat the call with the same arguments',
        cause: last,
      })
    }
  }
}
