import { readFile } from 'node:fs/promises'
import { keyTextOf } from '@dbcluster/base'
import { DbClusterError, type Logger } from '@dbcluster/protocol'
import { type Authenticator, type AuthenticatorInit, createAuthenticator } from './authenticator.js'
import type { JwtIssuer } from './jwt-issuer.js'
import { keySetReader } from './key-set-reader.js'

/** A JWT issuer as a configuration file names it. Exactly one of `key`, `keyFile` and `jwks` is given. */
interface IssuerSource extends Pick<JwtIssuer, 'algorithm'> {
  readonly key?: string | undefined
  readonly keyFile?: string | undefined
  /** The URL or absolute path of a JSON Web Key Set. */
  readonly jwks?: string | undefined
  readonly issuer?: string | undefined
  readonly audience?: string | undefined
}

/** The settings of {@link createAuthenticator}, with issuers whose keys are still to be read. */
export interface LoadAuthenticatorInit extends Omit<AuthenticatorInit, 'jwt' | 'machineMs'> {
  readonly machineMs?: () => number
  readonly jwt: readonly IssuerSource[]
  /** Gets warnings about key sets. */
  readonly logger: Logger
}

/** Reads the keys of the JWT issuers, and creates an authenticator. @throws DbClusterError `CONFIG_INVALID` */
export const loadAuthenticator = async ({ jwt, logger, ...rest }: LoadAuthenticatorInit): Promise<Authenticator> =>
  createAuthenticator({ ...rest, jwt: await Promise.all(jwt.map((issuer) => readIssuer(issuer, logger))) })

const readIssuer = async ({ keyFile, jwks, ...issuer }: IssuerSource, logger: Logger): Promise<JwtIssuer> => {
  const { algorithm, key, issuer: iss, audience } = issuer
  const onSkippedKeys: JwtIssuer['onSkippedKeys'] = (skipped) =>
    logger.warn('Some keys of a JWT issuer are not used', {
      source: jwks,
      skipped: skipped.map(({ kid = 'no kid', reason }) => `${kid.slice(0, 64)}: ${reason}`),
      advice: 'if tokens are signed with one of them, add an entry to auth.jwt with its algorithm and the same jwks',
    })
  const source =
    jwks === undefined
      ? { key: key ?? (keyFile === undefined ? '' : await readKeyFile(keyFile)) }
      : { keySet: keySetReader(jwks, logger), onSkippedKeys }
  return {
    algorithm,
    ...source,
    ...(iss === undefined ? {} : { issuer: iss }),
    ...(audience === undefined ? {} : { audience }),
  }
}

const readKeyFile = (path: string): Promise<string> =>
  readFile(path)
    .then(keyTextOf)
    .catch((cause: Error) => {
      throw new DbClusterError('CONFIG_INVALID', `the key of a JWT issuer cannot be read: ${cause.message}`, {
        hint: 'key_file in auth.jwt names a UTF-8 file that this process may read',
        details: { file: path },
        cause,
      })
    })
