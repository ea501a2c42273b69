import { availableParallelism } from 'node:os'
import type { ReaderPoolInit } from '@dbcluster/reader'
import type { RqliteBinary } from '@dbcluster/rqlite'
import type { NodeInit } from './node-init.js'

/** The settings of the readers of the node, and of each serving process. */
export const readerSettings = ({ config, programs }: NodeInit, { sqliteVersion }: RqliteBinary): ReaderPoolInit => {
  const processesPerTenant = Math.max(2, availableParallelism())
  return {
    program: programs.reader,
    processesPerTenant,
    // One database gets a quarter of all processes, and so one for each processor.
    processesMax: 4 * processesPerTenant,
    budgetMs: config.sql.readBudgetMs,
    writerVersion: sqliteVersion,
  }
}
