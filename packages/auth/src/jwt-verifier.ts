import { createHash, type KeyObject } from 'node:crypto'
import { LruMap } from '@dbcluster/base/portable'
import type { DbClusterError, Principal } from '@dbcluster/protocol'
import { decodeProtectedHeader, errors, type JWTPayload, jwtVerify } from 'jose'
import { principalOf } from './jwt-claims.js'
import type { TrustedIssuer } from './jwt-issuer.js'
import { otherAudience, type RefusalReason, unauthenticated } from './unauthenticated.js'

/** Verified tokens that are remembered; beyond that the one unused for the longest is verified again next time. */
export const VERIFIED_TOKENS_MAX = 10_000

export interface JwtVerifierConfig {
  readonly issuers: readonly TrustedIssuer[]
  readonly clockToleranceMs: number
  readonly nowMs: () => number
  /** The clock for operator tokens. @default `nowMs` */
  readonly machineMs?: (() => number) | undefined
}

/** The key that verified a token. */
interface Signer {
  readonly issuer: TrustedIssuer
  readonly kid: string | undefined
  readonly key: KeyObject
}

/** What a verified token says. */
export interface VerifiedJwt {
  readonly principal: Principal
  /** From the claim `iat`. */
  readonly issuedAtMs: number | undefined
}

interface Verified extends VerifiedJwt {
  readonly signer: Signer
  readonly untilMs: number
}

/** Verifies tokens. It remembers each by its hash, until the token expires or its key set is read again. */
export class JwtVerifier {
  readonly #config: JwtVerifierConfig
  readonly #verified = new LruMap<Verified>(VERIFIED_TOKENS_MAX)

  constructor(config: JwtVerifierConfig) {
    this.#config = config
  }

  /** @throws DbClusterError `UNAUTHENTICATED` */
  async verify(token: string): Promise<VerifiedJwt> {
    const name = nameOf(token)
    const known = this.#verified.get(name)
    if (known !== undefined && this.#config.nowMs() < known.untilMs && (await isCurrent(known.signer))) return known
    this.#verified.delete(name)
    const { claims, signer } = await this.#claims(token)
    const { operator } = signer.issuer
    const principal = Object.freeze({ ...principalOf(claims), ...(operator === undefined ? {} : { operator }) })
    const untilMs = (claims.exp ?? 0) * 1_000 + this.#config.clockToleranceMs - this.#skewMs(operator)
    const verified = {
      signer,
      principal,
      untilMs,
      issuedAtMs: claims.iat === undefined ? undefined : claims.iat * 1_000,
    }
    this.#verified.set(name, verified)
    return verified
  }

  /** When a token that was just verified expires, or its key must be read again; 0 for any other token. */
  validUntilMs(token: string): number {
    const { untilMs = 0, signer } = this.#verified.peek(nameOf(token)) ?? {}
    return Math.min(untilMs, signer?.issuer.keys.freshUntilMs?.() ?? untilMs)
  }

  /** The claims, by the first issuer whose key fits; else the refusal that tells the most. */
  async #claims(token: string): Promise<{ readonly claims: JWTPayload; readonly signer: Signer }> {
    const { alg, kid } = headerOf(token)
    const issuers = this.#config.issuers.filter(({ algorithms }) => algorithms.includes(alg))
    let refusal = unauthenticated('signature', 'no issuer that is trusted here signed the token')
    for (const issuer of issuers) {
      for (const key of await issuer.keys.candidates(kid)) {
        const outcome = await this.#verifyBy(issuer, key, token)
        if ('claims' in outcome) return { claims: outcome.claims, signer: { issuer, kid, key } }
        if (outcome.refusal.details?.reason !== ('signature' satisfies RefusalReason)) refusal = outcome.refusal
      }
    }
    throw refusal
  }

  /** How far the clock of an issuer is ahead of `nowMs`. */
  #skewMs(isOperator: boolean | undefined): number {
    const { machineMs, nowMs } = this.#config
    return isOperator === true && machineMs !== undefined ? machineMs() - nowMs() : 0
  }

  async #verifyBy(
    { algorithms, issuer, audience, operator }: TrustedIssuer,
    key: KeyObject,
    token: string,
  ): Promise<{ readonly claims: JWTPayload } | { readonly refusal: DbClusterError }> {
    try {
      const { payload } = await jwtVerify(token, key, {
        algorithms: [...algorithms],
        requiredClaims: ['exp'],
        clockTolerance: this.#config.clockToleranceMs / 1_000,
        currentDate: new Date(this.#config.nowMs() + this.#skewMs(operator)),
        ...(issuer === undefined ? {} : { issuer }),
        ...(audience === undefined ? {} : { audience }),
      })
      // RFC 7519, 4.1.3: a recipient that is not named in `aud` must refuse the token.
      if (audience === undefined && payload.aud !== undefined) return { refusal: otherAudience() }
      return { claims: payload }
    } catch (error) {
      return { refusal: refusalOf(error) }
    }
  }
}

/** The hash and not the token, so that no usable credential stays in memory. */
const nameOf = (token: string): string => createHash('sha256').update(token).digest('base64')

const isCurrent = async ({ issuer, kid, key }: Signer): Promise<boolean> =>
  (await issuer.keys.candidates(kid)).includes(key)

const headerOf = (token: string): { readonly alg: string; readonly kid: string | undefined } => {
  try {
    const { alg, kid } = decodeProtectedHeader(token)
    return { alg: typeof alg === 'string' ? alg : '', kid: typeof kid === 'string' ? kid : undefined }
  } catch {
    throw unauthenticated('malformed', 'the credential is neither an API key nor a JWT')
  }
}

/** What went wrong, without what was compared with. @throws whatever is no fault of the token */
const refusalOf = (error: unknown): DbClusterError => {
  if (error instanceof errors.JWTExpired) return unauthenticated('expired', 'the token has expired')
  if (error instanceof errors.JWTClaimValidationFailed) {
    if (error.claim === 'nbf' && error.reason === 'check_failed') {
      return unauthenticated('not_yet_valid', 'the token is not valid yet')
    }
    return unauthenticated('claims', `the token's claim "${error.claim}" is missing or not the one required here`)
  }
  if (error instanceof errors.JWSSignatureVerificationFailed) {
    return unauthenticated('signature', 'no issuer that is trusted here signed the token')
  }
  if (error instanceof errors.JOSEError)
    return unauthenticated('malformed', 'the token is not a well-formed signed JWT')
  throw error
}
