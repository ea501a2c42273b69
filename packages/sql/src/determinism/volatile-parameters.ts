import type { SqlArgument } from '@dbcluster/protocol'
import { unusedName } from '../identifier.js'
import { significantTokens } from '../lexer.js'
import { numberParameters } from '../parameters.js'
import { applyEdits } from '../syntax/edits.js'

/** What one run of a statement takes its times and random values from. */
export interface Sources {
  readonly nowMs: number
  readonly randomBytes: (count: number) => Uint8Array
}

/** Gives the value of a slot for one run. */
export type Fill = (sources: Sources) => SqlArgument

/** Further values become literals, so that a statement stays below SQLite's limit of parameters. */
const SLOTS_MAX = 1_000

/** Collects the places of times and random values during a rewrite. They become parameters behind those of the caller. */
export class VolatileParameters {
  readonly fills: Fill[] = []
  /** False if the rewritten text holds only for this request, because it has a value or depends on an argument. */
  isReusable = true
  readonly #prefix: string

  /** @param sql the text that is rewritten, with its defaults */
  constructor(sql: string) {
    this.#prefix = `$${unusedName(sql)}_`
  }

  /** The SQL that stands for a value until {@link number} is called; undefined if no slot is left. */
  add(fill: Fill): string | undefined {
    this.isReusable &&= this.fills.length < SLOTS_MAX
    return this.fills.length < SLOTS_MAX ? ` ${this.#prefix}${this.fills.push(fill)} ` : undefined
  }

  /** Gives each placeholder of the rewritten text its number. @param count of the caller's parameters */
  number(sql: string, count: number): string {
    if (this.fills.length === 0) return sql
    const variables = significantTokens(sql).filter(({ type }) => type === 'variable')
    const isSlot = ({ start }: { readonly start: number }): boolean => sql.startsWith(this.#prefix, start)
    const own = variables.filter((token) => !isSlot(token))
    const { uses } = numberParameters(sql, own, Number.POSITIVE_INFINITY)
    return applyEdits(sql, [
      ...own.map(({ start, end }, at) => ({ start, end, text: `?${uses[at]?.parameter} ` })),
      ...variables.filter(isSlot).map(({ start, end }) => ({
        start,
        end,
        text: `?${count + Number(sql.slice(start + this.#prefix.length, end))}`,
      })),
    ])
  }
}
