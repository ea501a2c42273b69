import type { Logger } from '@dbcluster/protocol'
import pLimit from 'p-limit'
import { type Certificate, type CertificatePaths, checkCertificate, readCertificate } from './certificate.js'

/** Settings of {@link watchCertificate}. */
export interface CertificateWatchInit extends CertificatePaths {
  /** Time between two reads of the files. @default 2000 */
  readonly intervalMs?: number
}

/** Collaborators of {@link watchCertificate}. */
export interface CertificateWatchComponents {
  /** Gets each new pair that is valid. */
  readonly onChange: (certificate: Certificate) => void | Promise<void>
  readonly logger: Logger
}

/** Follows the files of a certificate. */
export interface CertificateWatch {
  /** The last pair that was valid. */
  readonly current: Certificate
  /** Reads the files now, and logs the outcome. Never rejects. */
  reload(): Promise<void>
  stop(): void
}

const INTERVAL_MS = 2_000

/**
 * Reads a certificate, and again whenever its files change. It compares their content, because the events of a file system miss
 * changed symbolic links and network shares. A change counts when two reads in a row agree, so that a writer can finish both files.
 * @throws DbClusterError `CONFIG_INVALID` if the first pair is not valid
 */
export const watchCertificate = async (
  init: CertificateWatchInit,
  { onChange, logger }: CertificateWatchComponents,
): Promise<CertificateWatch> => {
  let current = await readCertificate(init)
  checkCertificate(current)
  let lastRead = textOf(current)
  let lastHandled = lastRead

  const adopt = async (found: Certificate | Error): Promise<void> => {
    if (found instanceof Error) throw found
    const { validTo, serialNumber } = checkCertificate(found)
    if (Date.parse(validTo) < Date.now()) throw new Error(`the certificate expired on ${validTo}`)
    current = found
    await onChange(found)
    logger.info('Loaded the TLS certificate', { file: init.certFile, serial: serialNumber, expires: validTo })
  }
  const check = async (isForced: boolean): Promise<void> => {
    const found = await readCertificate(init).catch((error: Error) => error)
    const text = textOf(found)
    const isSettled = text === lastRead
    lastRead = text
    if (!isForced && (!isSettled || text === lastHandled)) return
    lastHandled = text
    await adopt(found).catch(({ message: reason }: Error) =>
      logger.error('The TLS certificate was not loaded; the old one stays in use', { file: init.certFile, reason }),
    )
  }

  const checks = pLimit(1)
  let isStopped = false
  const poll = async (): Promise<void> => {
    await checks(() => check(false))
    if (!isStopped) timer.refresh()
  }
  const timer = setTimeout(() => void poll(), init.intervalMs ?? INTERVAL_MS).unref()
  return {
    get current() {
      return current
    },
    reload: () => checks(() => check(true)),
    stop: () => {
      isStopped = true
      clearTimeout(timer)
    },
  }
}

const textOf = (found: Certificate | Error): string => (found instanceof Error ? found.message : found.cert + found.key)
