/** All that this package knows about the stored forms of earlier releases. It converts in memory, so the way back stays open. */
import type { Decree } from '@dbcluster/protocol'

/** Whether a replica has never had to join its cluster. Below level 5, all replicas of a decree joined the first one. */
export const beganAsMember = ({ byFiles, replicas }: Decree, raftId: string): boolean =>
  (byFiles ? replicas : replicas.slice(0, 1)).some((replica) => replica.raftId === raftId)
