import { damageOf } from '@dbcluster/metadata'
import { type DatabaseRecord, DbClusterError } from '@dbcluster/protocol'

/**
 * The error for a database that damage has left without a majority. No retry helps, because only an operator can bring it back.
 * @param mayBeStale whether the request accepts stale rows, so that one sound replica is enough
 * @returns undefined if damage does not stop the request
 */
export const damageError = (record: DatabaseRecord | undefined, mayBeStale = false): DbClusterError | undefined => {
  const damage = record && damageOf(record)
  if (damage?.isStopped !== true || (mayBeStale && damage.sound.length > 0)) return undefined
  const { database: name, nodes, sound } = damage
  const details = { damaged_nodes: nodes, sound_nodes: sound }
  if (sound.length === 0)
    return new DbClusterError('DATABASE_DAMAGED', `${name} is damaged, and no sound replica is left`, {
      hint: `nothing was applied. "dbcluster backup list ${name}" shows what can be restored`,
      details,
    })
  const left = sound.length === 1 ? 'only one sound replica is' : `only ${sound.length} sound replicas are`
  return new DbClusterError('DATABASE_DAMAGED', `${name} is damaged: ${left} left, which is no majority`, {
    hint: `nothing was applied. An operator can continue from a sound replica with "dbcluster db recover ${name}"`,
    details,
  })
}
