import { isPattern, type ListFilters, splitInternalName } from '@dbcluster/protocol'
import type { AskNetwork } from '../connection/key-connection.js'
import { listed } from '../terminal/listed.js'

type NamesOf = (filters: ListFilters) => Promise<readonly string[]>

/** Names on standard error the restored copies that the patterns of `--match` leave out. @param selected if the caller has them */
export const noteCopies = async (
  filters: ListFilters,
  namesOf: NamesOf,
  selected?: readonly string[],
): Promise<void> => {
  if (filters.copies === true || filters.match?.some(isPattern) !== true) return
  const known = new Set(selected)
  const others = (await namesOf({ ...filters, copies: true })).filter((name) => !known.has(name))
  // A later list, so that a database that was created meanwhile is not taken for a copy.
  const own = new Set(others.length === 0 ? [] : await namesOf(filters))
  const copies = others.filter((name) => !own.has(name))
  if (copies.length > 0)
    process.stderr.write(`Left out as restored copies, which --copies selects: ${listed(copies)}\n`)
}

/** The cheapest list of names that an operator gets for all apps. @param isOwn whether names are shown without their app */
export const namesInMap =
  (ask: AskNetwork, isOwn: boolean): NamesOf =>
  async (filters) => {
    const { databases } = await ask<'replicaMap'>({ op: 'replicaMap', ...filters })
    return isOwn ? databases.map((name) => splitInternalName(name).database) : databases
  }
