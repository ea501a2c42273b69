import { type CopyComponents, copySmallFile } from '@dbcluster/admin'
import { Deadline } from '@dbcluster/base'
import type { LocalDatabase } from '@dbcluster/replica'

type Components = Pick<CopyComponents, 'databases'>

const LEASE_WITHIN_MS = 2_000

/** A read lease on this node's replica, if it gets one. While sign-ups go on, the lease stands, and costs no message. */
export const leaseOnTemplate = ({ databases }: Components, name: string): ReturnType<LocalDatabase['lease']> => {
  const deadline = new Deadline(LEASE_WITHIN_MS)
  return databases
    .get(name)
    .lease('weak', deadline)
    .catch(() => undefined)
    .finally(() => deadline.end())
}

/**
 * Copies a small template, awake or asleep, without a request to rqlited.
 * @returns false if the caller must copy it in the usual way. That takes a snapshot of an awake template, so this way works until the next write
 */
export const copyTemplate = async (node: Components, name: string, to: string): Promise<boolean> => {
  const lease = await leaseOnTemplate(node, name)
  if (lease === undefined) return false
  // A template is rarely written, so later sign-ups need no copy process after a fold.
  if (lease.file.frames) node.databases.foldSoon(name)
  // A start of rqlited may remove the file. The usual way reports any lasting error.
  const isCopied = await copySmallFile(lease.file, { to, asImage: true }).catch(() => false)
  return isCopied && !lease.released.aborted
}
