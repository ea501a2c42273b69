import { SPREAD_MAX_MS } from '../../catalog/set-backs.js'
import { hasEnded, isSameGeneration, type Restorable, setBacksIn, takenAtMs } from '../../restorable.js'

/**
 * A set-back that is found in a deleted database also gives its successors a new lineage. Their earlier copies then count as older than
 * that database, although they follow its end. This puts them back before the new lineage of their generation.
 * @param copies the oldest state first
 */
export const withContinuedCopies = (copies: readonly Restorable[]): readonly Restorable[] => {
  const continued = new Map<Restorable, readonly Restorable[]>()
  for (const [at, heir] of copies.entries()) {
    const end = copies[at - 1]
    if (end === undefined || !hasEnded(end) || end.info.generation >= heir.info.generation) continue
    const follows = (one: Restorable): boolean =>
      isSameGeneration(one, heir) &&
      setBacksIn(one) < setBacksIn(end) &&
      takenAtMs(one) >= takenAtMs(end) - SPREAD_MAX_MS
    if (setBacksIn(end) > 0) continued.set(heir, copies.filter(follows))
  }
  const places = new Map([...continued].flatMap(([heir, moved]) => moved.map((one) => [one, heir] as const)))
  return copies.flatMap((copy) =>
    places.has(copy) ? [] : [...(continued.get(copy) ?? []).filter((one) => places.get(one) === copy), copy],
  )
}
