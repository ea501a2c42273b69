import { isPattern, type ListFilters, splitInternalName } from '@dbcluster/protocol'
import type { AskNetwork } from '../connection/key-connection.js'
import { listed } from '../terminal/listed.js'

type NamesOf = (filters: ListFilters) => Promise<readonly string[]>

/** Warns about restored copies that fit a `--match` pattern but are skipped. `selected` lists the databases that are not skipped, if known. */
export const noteCopies = async (
  filters: ListFilters,
  namesOf: NamesOf,
  selected?: readonly string[],
): Promise<void> => {
  if (filters.copies === true || filters.match?.some(isPattern) !== true) return
  const known = new Set(selected)
  const others = (await namesOf({ ...filters, copies: true })).filter((name) => !known.has(name))
  // Repeat the listing without copies, and subtract it from `others`. Otherwise a database created just now would be reported as a copy.
  const own = new Set(others.length === 0 ? [] : await namesOf(filters))
  const copies = others.filter((name) => !own.has(name))
  if (copies.length > 0)
    process.stderr.write(`Left out as restored copies, which --copies selects: ${listed(copies)}\n`)
}

/** Lists database names through `replicaMap`, the cheapest request that covers all apps. If `isOwn` is set, the names have no app prefix. */
export const namesInMap =
  (ask: AskNetwork, isOwn: boolean): NamesOf =>
  async (filters) => {
    const { databases } = await ask<'replicaMap'>({ op: 'replicaMap', ...filters })
    return isOwn ? databases.map((name) => splitInternalName(name).database) : databases
  }
