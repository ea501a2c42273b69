import { isSharedLog, isVoterOfLog } from '@dbcluster/protocol'

/** Whether a node may ever have a replica of this database. A shared log stays on the voters that it is named after. */
export const mayHost = (name: string, peerId: string): boolean => !isSharedLog(name) || isVoterOfLog(name, peerId)
