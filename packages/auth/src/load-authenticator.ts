import { readFile } from 'node:fs/promises'
import { type Authenticator, type AuthenticatorInit, createAuthenticator, type JwtIssuer } from '@dbcluster/auth'
import type { JwtConfig, NodeConfig } from '@dbcluster/config'
import { DbClusterError, type Logger } from '@dbcluster/protocol'
import { keySetReader } from './key-set-reader.js'

/** What a node's authenticator is made of. */
export interface NodeAuthenticatorInit extends Pick<AuthenticatorInit, 'findKey' | 'operatorSecrets'> {
  readonly auth: NodeConfig['auth']
  readonly logger: Logger
}

/** Reads the keys that the configuration names. @throws DbClusterError `CONFIG_INVALID` */
export const createNodeAuthenticator = async ({
  auth,
  logger,
  ...rest
}: NodeAuthenticatorInit): Promise<Authenticator> => {
  const jwt = await Promise.all(auth.jwt.map((issuer) => readIssuer(issuer, logger)))
  return createAuthenticator({ apiKeys: auth.apiKeys, jwt, clockToleranceMs: auth.clockToleranceMs, ...rest })
}

const readIssuer = async ({ keyFile, jwks, ...issuer }: JwtConfig, logger: Logger): Promise<JwtIssuer> => {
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
  readFile(path, 'utf8').catch((cause: Error) => {
    throw new DbClusterError('CONFIG_INVALID', `the key of a JWT issuer cannot be read: ${cause.message}`, {
      hint: 'key_file in auth.jwt names a file that this process may read',
      cause,
    })
  })
