import { databaseHealth, toldCondition } from '@dbcluster/metadata'
import { type DatabaseRecord, DbClusterError, type Operation, splitInternalName } from '@dbcluster/protocol'

/*
 * A peek never enters a gate and never waits at one, so the coordinator does not learn of it. The database may therefore fall
 * asleep during a peek. The read then fails in a way that is retried, and the next attempt reads the sleeping file.
 */

/** Whether an operation is a peek: it creates no database, wakes none, keeps none awake, and is not counted. */
export const isPeek = (operation: Operation): boolean => 'peek' in operation && operation.peek === true

/** The error of a peek at a closed gate. It is retried unless the database sleeps. */
export const cannotPeek = (record: DatabaseRecord): DbClusterError => {
  const { name } = record
  if (databaseHealth(record, (peerId) => toldCondition(record, peerId)).status !== 'hibernating') {
    return new DbClusterError('DATABASE_UNAVAILABLE', `the replica of ${name} on this node is starting or stopping`, {
      hint: 'send it again',
    })
  }
  const database = JSON.stringify(splitInternalName(name).database)
  return new DbClusterError('CONFLICT', `the database ${database} sleeps, and this read needs it awake`, {
    hint: 'wake it with POST /v1/database/wake or `dbcluster db wake`, or send the read without peek',
    details: { asleep: true },
  })
}

/** Whether a node refused a peek because it cannot read its sleeping replica. */
export const isAsleepRefusal = ({ code, details }: DbClusterError): boolean =>
  code === 'CONFLICT' && details?.asleep === true
