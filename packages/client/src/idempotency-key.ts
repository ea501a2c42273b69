import { suggest } from '@dbcluster/base/portable'
import { DbClusterError, hasLoneSurrogate, LIMITS } from '@dbcluster/protocol/client'
import { randomId } from './random-id.js'

/** The key for the option `idempotencyKey`. @throws DbClusterError `INVALID_REQUEST` */
export const idempotencyKeyOf = (key: unknown): string | undefined => {
  if (typeof key === 'boolean') return key ? randomId() : undefined
  // On the way to a node, half of a surrogate pair would become U+FFFD, and the key would equal others.
  if (typeof key === 'string' && key !== '' && key.length <= LIMITS.idempotencyKeyChars && !hasLoneSurrogate(key))
    return key
  const given = typeof key === 'string' ? `a text of ${key.length} characters` : `the ${typeof key} ${String(key)}`
  throw new DbClusterError('INVALID_REQUEST', `idempotencyKey is ${given}`, {
    hint: `pass true, or a text of 1 to ${LIMITS.idempotencyKeyChars} characters, without half of a surrogate pair`,
  })
}

/** A caller must not rely on a key that has no effect, however it is spelt. @throws DbClusterError `INVALID_REQUEST` */
export const refuseKey = (options: object | undefined, what: string): void => {
  const hasKey = Object.entries(options ?? {}).some(
    ([name, value]) => value !== undefined && value !== false && suggest(name, ['idempotencyKey']) !== undefined,
  )
  if (!hasKey) return
  throw new DbClusterError('INVALID_REQUEST', `${what} takes no idempotencyKey`, {
    hint: 'send the statements as one request, with db.transaction([…], { idempotencyKey })',
  })
}
