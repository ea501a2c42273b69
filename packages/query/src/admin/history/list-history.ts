import type { HistoryPage } from '@dbcluster/protocol'
import { historyOff } from './at-holder.js'

/** @throws DbClusterError `BACKUPS_OFF` */
export const listHistory = (): Promise<HistoryPage> => Promise.reject(historyOff())
