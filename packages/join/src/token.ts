import { createHash, randomBytes } from 'node:crypto'
import {
  createChecker,
  DbClusterError,
  decodeMessage,
  encodeMessage,
  type JoinRole,
  JoinRoleSchema,
} from '@dbcluster/protocol'
import { deriveKey } from '@dbcluster/runtime'
import { Type } from '@sinclair/typebox'
import { NetworkIdSchema, SecretSchema } from './messages.js'

/** What a machine needs to join. It has no key of the network. */
export interface Token {
  readonly role: JoinRole
  /** The multiaddr of the node that has made the invitation, with its peer id. */
  readonly inviter: string
  readonly networkId: string
  /** 256 random bits, in base64url. */
  readonly secret: string
}

const PREFIX = 'dbcjoin1_'
/** Finds a token that was cut or mistyped. It protects nothing. */
const CHECKSUM_BYTES = 4
const TOKEN_MAX_CHARS = 1_024

const FIELDS = createChecker(
  Type.Object({ role: JoinRoleSchema, inviter: Type.String(), networkId: NetworkIdSchema, secret: SecretSchema }),
)

const sha256 = (data: string | Uint8Array): Buffer => createHash('sha256').update(data).digest()

/** The secret of a new invitation. */
export const createSecret = (): string => randomBytes(32).toString('base64url')

/** What the inviter stores instead of a secret. */
export const hashOf = (secret: string): string => `sha256:${sha256(secret).toString('hex')}`

/** The key of an invitation's entrance. Both sides can derive it, and it does not reveal the secret. */
export const entranceKeyOf = (hash: string): Uint8Array => deriveKey(Buffer.from(hash), 'dbcluster/join/1', 32)

/** The token as one word that needs no quotes in a shell. */
export const formatToken = ({ role, inviter, networkId, secret }: Token): string => {
  const fields = encodeMessage([role, inviter, networkId, secret])
  return PREFIX + Buffer.concat([fields, sha256(fields).subarray(0, CHECKSUM_BYTES)]).toString('base64url')
}

/** Reads a token. No error has its text, because that has the secret. @throws DbClusterError `INVALID_REQUEST` */
export const parseToken = (text: string): Token => {
  if (!text.startsWith(PREFIX) || text.length > TOKEN_MAX_CHARS)
    throw invalid(`this is no token: one begins with ${PREFIX}, and has at most ${TOKEN_MAX_CHARS} characters`)
  const token = decode(text)
  if (token === undefined || formatToken(token) !== text)
    throw invalid(`the token of ${text.length} characters was cut or changed`)
  return token
}

const decode = (text: string): Token | undefined => {
  try {
    const bytes = Buffer.from(text.slice(PREFIX.length), 'base64url')
    const [role, inviter, networkId, secret] = decodeMessage(bytes.subarray(0, -CHECKSUM_BYTES)) as readonly unknown[]
    return FIELDS.check({ role, inviter, networkId, secret })
  } catch {
    return undefined
  }
}

const invalid = (message: string): DbClusterError =>
  new DbClusterError('INVALID_REQUEST', message, { hint: 'copy the whole line that `dbcluster invite` has printed' })
