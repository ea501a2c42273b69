import { AWAITED_LIFE, type KeyGrant, type KeyRecord } from '@dbcluster/protocol'
import { compareCanonical } from './canonical.js'
import { EMPTY_CLOCK, incrementClock } from './clock.js'

/**
 * The total order of grants: one beats none, then the later life and their texts decide. Ids follow from secrets, so two grants of one id
 * only meet when somebody writes what no node should; that they merge alike everywhere must hold all the same.
 */
export const compareGrants = (a: KeyGrant | undefined, b: KeyGrant | undefined): number => {
  if (a === undefined || b === undefined) return Number(a !== undefined) - Number(b !== undefined)
  return (a.life ?? -1) - (b.life ?? -1) || compareCanonical(a, b)
}

/** How many keys had the record before the one with this grant. */
export const roundOf = (grant: KeyGrant | undefined): number => grant?.reuse?.round ?? 0

/** The sorted union of two lists of erased names; one of them itself if it has all. */
export const joinWithout = (a: KeyRecord['without'], b: KeyRecord['without']): KeyRecord['without'] => {
  if (a === undefined || b === undefined) return a ?? b
  const all = [...new Set([...a, ...b])].sort()
  return [a, b].find((side) => compareCanonical(side, all) === 0) ?? all
}

/** A new key. A known one stays as it is, revoked or not, except that it gets the life that it has waited for. */
export const withGrant = (record: KeyRecord | undefined, actor: string, id: string, grant: KeyGrant): KeyRecord => {
  const clock = incrementClock(record?.clock ?? EMPTY_CLOCK, actor)
  if (record === undefined || roundOf(grant) > roundOf(record.grant))
    return { kind: 'key', id, grant, revoked: false, clock }
  const known = record.grant
  const getsLife = known?.life === AWAITED_LIFE && known.hash === grant.hash && grant.life
  const { lifeId } = grant
  return getsLife ? { ...record, grant: { ...known, life: getsLife, ...(lifeId && { lifeId }) }, clock } : record
}

/** Takes a database out of the list of a key, also of a key that only configurations know. */
export const withoutDatabase = (record: KeyRecord | undefined, actor: string, id: string, name: string): KeyRecord => {
  if (record?.without?.includes(name) === true) return record
  const clock = incrementClock(record?.clock ?? EMPTY_CLOCK, actor)
  const without = [...(record?.without ?? []), name].sort()
  return { ...(record ?? { kind: 'key', id, revoked: false }), without, clock }
}

/** Ends a key for good, even if no record has it. A revoked key stays as it is. */
export const withRevocation = (record: KeyRecord | undefined, actor: string, id: string): KeyRecord => {
  if (record?.revoked === true) return record
  const clock = incrementClock(record?.clock ?? EMPTY_CLOCK, actor)
  return { ...(record ?? { kind: 'key', id }), revoked: true, clock }
}
