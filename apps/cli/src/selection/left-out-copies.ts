import { isPattern, type ListFilters, splitInternalName } from '@dbcluster/protocol'
import type { AskNetwork } from '../connection/key-connection.js'
import { listed } from '../terminal/listed.js'

type NamesOf = (filters: ListFilters) => Promise<readonly string[]>

/** Warns that a `--match` pattern has skipped databases because they are restored copies. `selected` lists the databases that were not skipped. */
export const noteCopies = async (
  filters: ListFilters,
  namesOf: NamesOf,
  selected?: readonly string[],
): Promise<void> => {
  if (filters.copies === true || filters.match?.some(isPattern) !== true) return
  const known = new Set(selected)
  const others = (await namesOf({ ...filters, copies: true })).filter((name) => !known.has(name))
  // `others` mixes restored copies with databases created after the first listing. List again without copies to identify the new databases.
  const own = new Set(others.length === 0 ? [] : await namesOf(filters))
  const copies = others.filter((name) => !own.has(name))
  if (copies.length > 0)
    process.stderr.write(`Left out as restored copies, which --copies selects: ${listed(copies)}\n`)
}

/** Returns a function that lists database names. `replicaMap` is the cheapest request for all apps. With `isOwn`, `myapp_users` becomes `users`. */
export const namesInMap =
  (ask: AskNetwork, isOwn: boolean): NamesOf =>
  async (filters) => {
    const { databases } = await ask<'replicaMap'>({ op: 'replicaMap', ...filters })
    return isOwn ? databases.map((name) => splitInternalName(name).database) : databases
  }
