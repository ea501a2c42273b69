import { open, stat } from 'node:fs/promises'
import type { Authenticator } from '@dbcluster/auth'
import { DbClusterError, formatDuration } from '@dbcluster/protocol'

/** The pause between two checks of the contact, and between two updates of its file. */
const CHECK_MS = 1_000
const STORE_MS = 60_000

/** Settings of {@link MajorityContact}. */
interface MajorityContactInit {
  /** An empty file. Its modification time is the last contact, so that a restart does not extend the limit. */
  readonly file: string
  /** How long the node accepts the credentials of applications without a contact. 0: for ever. */
  readonly limitMs: number
  /** Whether the node has caught up with its network, and reaches a majority of it. */
  readonly hasContact: () => boolean
}

/**
 * When this node last reached a majority of its network. A node that is cut off learns of no revocation or deletion, and cannot tell
 * that from a failure of the others. So it serves applications only for a limited time.
 */
export class MajorityContact {
  readonly #init: MajorityContactInit
  #contactMs = performance.now()
  #storedMs = Number.NEGATIVE_INFINITY

  constructor(init: MajorityContactInit) {
    this.#init = init
  }

  /** Reads the last contact, and then checks it from time to time. Without a file, the limit counts from now. @returns a function that stops it */
  async watch(): Promise<() => void> {
    const stored = await stat(this.#init.file).catch(() => undefined)
    if (stored !== undefined) this.#contactMs = performance.now() - Math.max(0, Date.now() - stored.mtimeMs)
    const timer = setInterval(() => void this.#check(), CHECK_MS).unref()
    return () => clearInterval(timer)
  }

  /** Notes the contact, if there is one. It never rejects. */
  async #check(): Promise<void> {
    if (!this.#init.hasContact()) return
    this.#contactMs = performance.now()
    if (this.#contactMs - this.#storedMs < STORE_MS) return
    this.#storedMs = this.#contactMs
    // After a failure, such as on a full disk, the file has an earlier time. That only shortens the limit.
    await touch(this.#init.file).catch(() => undefined)
  }

  /** Makes an authenticator refuse all but operators, with `NOT_ADMITTED`, while the last contact is too old. */
  guard(authenticator: Authenticator): Authenticator {
    const withoutContact: Authenticator['authenticate'] = async (credential) => {
      const principal = await authenticator.authenticate(credential)
      if (principal.operator === true || this.#init.hasContact()) return principal
      throw this.#refusal()
    }
    const { limitMs } = this.#init
    return {
      ...authenticator,
      authenticate: (credential) =>
        limitMs === 0 || performance.now() - this.#contactMs < limitMs
          ? authenticator.authenticate(credential)
          : withoutContact(credential),
    }
  }

  #refusal(): DbClusterError {
    const limit = formatDuration(this.#init.limitMs)
    return new DbClusterError(
      'NOT_ADMITTED',
      `this node has not reached a majority of its network for more than ${limit}, so it cannot tell whether the credential and its databases still exist`,
      {
        hint: 'send the request to another node. If most nodes are down, start them, run `dbcluster network recover`, or raise auth.max_isolation',
        details: { reason: 'isolated', retry_after: 1 },
      },
    )
  }
}

const touch = async (path: string): Promise<void> => {
  const file = await open(path, 'a', 0o600)
  const now = new Date()
  await file.utimes(now, now).finally(() => file.close())
}
