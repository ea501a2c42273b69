import { effectiveReplicas, settingValuesOf } from '@dbcluster/metadata'
import type { DatabaseRecord, Decree } from '@dbcluster/protocol'
import { restAfter, type Subject } from './backup-plan.js'

/** The databases with a replica on a node that is up, or asleep in good order. */
export const subjectsOf = (records: readonly DatabaseRecord[], peerId: string): readonly Subject[] =>
  records.flatMap(({ name, ...record }): readonly Subject[] => {
    const { clusterId, generation } = record.decree
    const placed = effectiveReplicas({ name, ...record })
      .map((replica) => replica.peerId)
      .sort()
    const state = record.replicas[peerId]?.value
    if (!placed.includes(peerId) || state?.clusterId !== clusterId) return []
    const settings = settingValuesOf({ name, ...record }) ?? {}
    const about = {
      database: name,
      generation,
      clusterId,
      ...(Object.keys(settings).length > 0 && { settings }),
      ...(beganEmpty(record.decree) && { beganEmpty: true }),
    }
    if (state.status === 'active') return [{ ...about, rank: 0 }]
    if (state.status !== 'stopped') return []
    return [
      {
        ...about,
        rest: restAfter(state.run ?? 1, settings),
        rank: rankOf(peerId, placed, clusterId),
      },
    ]
  })

/** Whether a database exists, and one of its replicas reports a sleep. */
export const isAsleep = (record: DatabaseRecord | undefined): boolean =>
  record?.deleted === false &&
  effectiveReplicas(record).some(({ peerId }) => record.replicas[peerId]?.value.status === 'stopped')

/** Whether the first snapshot of a database was an empty file that no node has stored as an image. */
export const beganEmpty = ({ byFiles, seed }: Decree): boolean => byFiles === true && seed === undefined

/** The nodes of a database in an order of its own, so that each node is the first for its share of them. */
const rankOf = (peerId: string, placed: readonly string[], clusterId: string): number => {
  const first = Number.parseInt(clusterId.slice(0, 8), 16) % placed.length
  return (placed.indexOf(peerId) - first + placed.length) % placed.length
}
