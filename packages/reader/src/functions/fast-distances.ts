import type { DatabaseSyncInstance } from '@photostructure/sqlite'
import { getLoadablePath } from 'sqlite-vec'
import { cosineDistance, distanceOfValues, euclideanDistance } from './vectors.js'

/** The names are those of sqlite-vec. A caller passes them only blobs of 32-bit floats that have the same length. */
const DISTANCES = [
  ['vec_distance_cosine', distanceOfValues(cosineDistance)],
  ['vec_distance_l2', distanceOfValues(euclideanDistance)],
] as const

/** Vector instructions need a multiple of 16. One of several pairs shows another order of rounding. */
const SAMPLE = { dimensions: 256, pairs: 16 } as const

/** Whether a statement may call one of the functions that {@link addFastDistances} adds. */
export const mayCallFastDistance = (sql: string): boolean => sql.includes('vec_distance_')

/**
 * Adds the distances of sqlite-vec to a connection that was opened with `allowExtension`. JavaScript computes those that its library
 * cannot on this platform, or would round differently. So all nodes and all private views give the same bits.
 */
export const addFastDistances = (database: DatabaseSyncInstance): void => {
  const isLoaded = load(database)
  for (const [name, compute] of DISTANCES)
    if (!isLoaded || !agrees(database, name, compute)) database.function(name, { deterministic: true }, compute)
}

const load = (database: DatabaseSyncInstance): boolean => {
  try {
    database.enableLoadExtension(true)
    database.loadExtension(getLoadablePath())
    return true
  } catch {
    return false
  } finally {
    database.enableLoadExtension(false)
  }
}

const agrees = (database: DatabaseSyncInstance, name: string, compute: (typeof DISTANCES)[number][1]): boolean => {
  const sample = (seed: number): Uint8Array =>
    new Uint8Array(Float32Array.from({ length: SAMPLE.dimensions }, (_, at) => 2 + Math.sin(seed * at)).buffer)
  const query = database.prepare(`SELECT ${name}(?1, ?2) = ?3`)
  query.setReturnArrays(true)
  const pairs = Array.from({ length: SAMPLE.pairs }, (_, at) => [sample(at + 1), sample(at + 1.5)] as const)
  return pairs.every((pair) => query.get(...pair, compute(...pair))[0] === 1)
}
