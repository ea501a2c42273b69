import { DbClusterError, LIMITS } from '@dbcluster/protocol'
import type { WireBatch, WireRequest, WireStatement } from './wire.js'

/** Texts that one client may store, and their characters together. */
const STORED_MAX = 1_000
const STORED_MAX_CHARS = LIMITS.sqlBytes

/** SQL texts that a client has stored, so that it need not send them again. */
export class StoredTexts {
  readonly #texts: Map<number, string>

  constructor(texts: readonly (readonly [number, string])[] = []) {
    this.#texts = new Map(texts)
  }

  /** All of them, by their numbers. */
  get all(): readonly (readonly [number, string])[] {
    return [...this.#texts]
  }

  /** @throws DbClusterError `REQUEST_TOO_LARGE` */
  store(id: number, sql: string): void {
    const chars = [...this.#texts.values()].reduce((sum, text) => sum + text.length, sql.length)
    if (this.#texts.size >= STORED_MAX || chars > STORED_MAX_CHARS) {
      throw new DbClusterError('REQUEST_TOO_LARGE', `${this.#texts.size} SQL texts are stored already`, {
        hint: `there is room for ${STORED_MAX} texts with ${STORED_MAX_CHARS} characters together: close some with close_sql`,
      })
    }
    this.#texts.set(id, sql)
  }

  delete(id: number): void {
    this.#texts.delete(id)
  }

  clear(): void {
    this.#texts.clear()
  }

  /** The same request with SQL instead of numbers. @throws DbClusterError `INVALID_VALUE` */
  resolve(request: WireRequest): WireRequest {
    switch (request.type) {
      case 'execute':
        return { type: 'execute', stmt: this.#resolved(request.stmt) }
      case 'batch':
        return { type: 'batch', batch: this.resolveBatch(request.batch) }
      case 'sequence':
      case 'describe':
        return this.#resolved(request)
      default:
        return request
    }
  }

  /** The same for a batch. @throws DbClusterError `INVALID_VALUE`; `REQUEST_TOO_LARGE` if no request could carry that SQL */
  resolveBatch(batch: WireBatch): WireBatch {
    const steps = batch.steps.map(({ condition = null, stmt }) => ({ condition, stmt: this.#resolved(stmt) }))
    const chars = steps.reduce((sum, { stmt }) => sum + (stmt.sql?.length ?? 0), 0)
    if (chars <= LIMITS.requestMaxBytes) return { steps }
    throw new DbClusterError(
      'REQUEST_TOO_LARGE',
      `with its stored texts, the batch has ${chars} characters of SQL, and the limit is ${LIMITS.requestMaxBytes}`,
      { hint: 'divide the statements among several batches' },
    )
  }

  #resolved<T extends Pick<WireStatement, 'sql' | 'sql_id'>>(given: T): T {
    const { sql, sql_id: id } = given
    if (typeof sql === 'string') return given
    const stored = typeof id === 'number' ? this.#texts.get(id) : undefined
    if (stored !== undefined) return { ...given, sql: stored }
    throw new DbClusterError(
      'INVALID_VALUE',
      typeof id === 'number' ? `no SQL text is stored as ${id}` : 'the statement has no SQL text',
      { hint: 'send sql, or sql_id after store_sql on the same stream' },
    )
  }
}
