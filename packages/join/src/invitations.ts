import { readFile } from 'node:fs/promises'
import { createChecker, DbClusterError, JoinRoleSchema, type Logger } from '@dbcluster/protocol'
import { writeFileAtomic } from '@dbcluster/runtime'
import { type Static, Type } from '@sinclair/typebox'
import pLimit from 'p-limit'

/** How long an invitation is valid. */
export const VALID_MS = 15 * 60_000
/** How long the node remembers an expired invitation, so that its refusal can name the reason. */
export const REMEMBERED_MS = 24 * 3_600_000
/** Invitations of a node. An expired one gives way to a new one; without any, the new one is refused. */
export const INVITATIONS_MAX = 64

const InvitationSchema = Type.Object({
  hash: Type.String(),
  role: JoinRoleSchema,
  expiresAtMs: Type.Integer(),
  /** A fingerprint of the keys that it may fetch. */
  keys: Type.String(),
  /** The peer id that has used it first. */
  joiner: Type.Optional(Type.String()),
})
/** An invitation as the node stores it. */
export type Invitation = Readonly<Static<typeof InvitationSchema>>

const STORED = createChecker(Type.Array(InvitationSchema))

/** The invitations of one node. Each change is on disk before it counts. */
export class Invitations {
  readonly #file: string
  readonly #nowMs: () => number
  readonly #changes = pLimit(1)
  #stored: readonly Invitation[] = []

  constructor(file: string, nowMs: () => number) {
    this.#file = file
    this.#nowMs = nowMs
  }

  /** Reads the file. A damaged one only makes its tokens invalid. */
  async load(logger: Logger): Promise<void> {
    try {
      this.#stored = STORED.check(JSON.parse(await readFile(this.#file, 'utf8')))
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ENOENT') return
      logger.warn('Could not read the invitations, so their tokens are invalid', { file: this.#file })
    }
  }

  /** The valid ones and those that are still remembered, the oldest first. */
  get all(): readonly Invitation[] {
    return this.#stored.filter(({ expiresAtMs }) => this.#nowMs() < expiresAtMs + REMEMBERED_MS)
  }

  /** @throws DbClusterError `CONFLICT` for a known hash, `OVERLOADED`, `STORE_WRITE_FAILED` */
  add({ role, hash, keys }: Pick<Invitation, 'role' | 'hash' | 'keys'>): Promise<Invitation> {
    return this.#changes(async () => {
      const { all } = this
      if (all.some((known) => known.hash === hash)) throw new DbClusterError('CONFLICT', 'this invitation exists')
      const [oldest] = all
      if (all.length >= INVITATIONS_MAX && oldest !== undefined && !this.#isExpired(oldest))
        throw new DbClusterError(
          'OVERLOADED',
          `this node has ${INVITATIONS_MAX} valid invitations, which is the limit`,
          {
            hint: `invite on another node, or wait until ${timeOf(oldest)}`,
          },
        )
      const invitation = { hash, role, keys, expiresAtMs: this.#nowMs() + VALID_MS }
      await this.#store([...all, invitation].slice(-INVITATIONS_MAX))
      return invitation
    })
  }

  /**
   * Gives an invitation to the first peer that uses it. That peer may use it again until it expires.
   * @throws DbClusterError `FORBIDDEN` for any other peer, `UNAUTHENTICATED` after the expiry, `STORE_WRITE_FAILED`
   */
  bind(hash: string, joiner: string): Promise<void> {
    return this.#changes(async () => {
      const invitation = this.#stored.find((known) => known.hash === hash)
      if (invitation?.joiner !== undefined && invitation.joiner !== joiner)
        throw new DbClusterError('FORBIDDEN', `the token was used by another machine, ${invitation.joiner}`, {
          hint: 'each machine needs its own: run `dbcluster invite` again. If you did not use this one, exchange the keys (docs/configuration.md#exchanging-a-key)',
        })
      if (invitation === undefined || this.#isExpired(invitation))
        throw new DbClusterError(
          'UNAUTHENTICATED',
          `the token has expired${invitation ? ` at ${timeOf(invitation)}` : ''}`,
          {
            hint: 'run `dbcluster invite` again',
          },
        )
      if (invitation.joiner === joiner) return
      await this.#store(this.#stored.map((known) => (known === invitation ? { ...known, joiner } : known)))
    })
  }

  #isExpired({ expiresAtMs }: Invitation): boolean {
    return this.#nowMs() >= expiresAtMs
  }

  async #store(invitations: readonly Invitation[]): Promise<void> {
    await writeFileAtomic(this.#file, `${JSON.stringify(invitations, undefined, 2)}\n`).catch((cause: Error) => {
      throw new DbClusterError('STORE_WRITE_FAILED', `the node cannot store an invitation: ${cause.message}`, {
        hint: 'free some space on its disk, or invite on another node',
        cause,
      })
    })
    this.#stored = invitations
  }
}

/** The expiry of an invitation in RFC 3339. */
export const timeOf = ({ expiresAtMs }: Invitation): string => new Date(expiresAtMs).toISOString()
