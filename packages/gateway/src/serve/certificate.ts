import { createPrivateKey, X509Certificate } from 'node:crypto'
import { createReadStream } from 'node:fs'
import { buffer } from 'node:stream/consumers'
import { createSecureContext } from 'node:tls'
import { keyTextOf } from '@dbcluster/base'
import { DbClusterError } from '@dbcluster/protocol'

/** A certificate chain and its private key, in PEM format. */
export interface Certificate {
  readonly cert: string
  readonly key: string
}

/** Paths of the two files of a {@link Certificate}. */
export interface CertificatePaths {
  readonly certFile: string
  readonly keyFile: string
}

const FILE_MAX_BYTES = 1024 * 1024

/** @throws DbClusterError `CONFIG_INVALID` */
export const readCertificate = async ({ certFile, keyFile }: CertificatePaths): Promise<Certificate> => ({
  cert: await readPem(certFile),
  key: await readPem(keyFile),
})

/**
 * Checks that a server can use a pair. Node.js alone accepts empty texts and a key of another type, and then fails each handshake.
 * @returns the first certificate of the chain
 * @throws DbClusterError `CONFIG_INVALID`
 */
export const checkCertificate = (pair: Certificate): X509Certificate => {
  const leaf = orInvalid('the certificate is not in PEM format', () => new X509Certificate(pair.cert))
  const key = orInvalid('the key is not in PEM format, or has a password', () => createPrivateKey(pair.key))
  if (!leaf.checkPrivateKey(key)) throw invalid('the key belongs to another certificate')
  orInvalid('the chain is cut off, or OpenSSL refuses it', () => createSecureContext(pair))
  return leaf
}

const readPem = async (file: string): Promise<string> => {
  try {
    const bytes = await buffer(createReadStream(file, { end: FILE_MAX_BYTES }))
    if (bytes.length > FILE_MAX_BYTES) throw new Error('it is larger than 1 MiB')
    return keyTextOf(bytes)
  } catch (cause) {
    throw new DbClusterError('CONFIG_INVALID', `${file} cannot be read: ${(cause as Error).message}`, {
      hint: 'tls_cert_file and tls_key_file name PEM files that this process may read',
      cause,
    })
  }
}

const orInvalid = <T>(why: string, parse: () => T): T => {
  try {
    return parse()
  } catch (cause) {
    throw invalid(`${why} (${(cause as Error).message})`, cause)
  }
}

const invalid = (why: string, cause?: unknown): DbClusterError =>
  new DbClusterError('CONFIG_INVALID', `the TLS certificate or key is invalid: ${why}`, {
    hint: 'set tls_cert_file to a certificate chain and tls_key_file to its private key, both in PEM format',
    cause,
  })
