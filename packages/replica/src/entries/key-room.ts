import { DbClusterError, formatSize, LIMITS } from '@dbcluster/protocol'
import { KEYS_TABLE } from '@dbcluster/sql'

/** A key without its counts, in the table and its index. */
const KEY_BYTES = 100
/** The most that the counts of one statement add to a key. */
const COUNTS_MAX_BYTES = 48

/** Queries the size of the keys that have not expired. Only a write with a key deletes the others, so they must not refuse such a write. */
export const keyBytesQuery = (reachedMs: number): string =>
  `SELECT total(${KEY_BYTES} + coalesce(length(counts), 0)) FROM ${KEYS_TABLE} WHERE +expires_at > ${reachedMs}`

/**
 * Bounds the idempotency keys of a database with a size limit, which does not count them. The leader's node decides before the write,
 * so the Raft log has no part in it. It measures the keys again only when the writes since then may have used up the room.
 */
export class KeyRoom {
  #leftBytes = 0
  #limitBytes: number | undefined

  /**
   * Takes the room for the key of one request.
   * @param limitBytes the setting `max_size`
   * @param measure runs {@link keyBytesQuery}
   * @throws DbClusterError `DATABASE_FULL`
   */
  async take(statementCount: number, limitBytes: number, measure: () => Promise<number>): Promise<void> {
    if (this.#leftBytes <= 0 || this.#limitBytes !== limitBytes) {
      const roomBytes = Math.max(limitBytes, LIMITS.idempotencyKeysBytes)
      const freeBytes = roomBytes - (await measure())
      if (freeBytes <= 0) throw keysFull(roomBytes)
      // The minimum keeps a database that is nearly full from being measured for each write.
      this.#leftBytes = Math.max(freeBytes, roomBytes / 100)
      this.#limitBytes = limitBytes
    }
    this.#leftBytes -= KEY_BYTES + statementCount * COUNTS_MAX_BYTES
  }
}

const keysFull = (roomBytes: number): DbClusterError =>
  new DbClusterError('DATABASE_FULL', `the idempotency keys of the last day have used up ${formatSize(roomBytes)}`, {
    hint: "the write was not applied. Send it without a key, wait until keys expire, or raise the database's max_size above that size",
  })
