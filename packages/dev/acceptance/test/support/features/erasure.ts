import { isDbClusterError } from '@dbcluster/protocol'
import type { Step } from './step.js'

/** Erases a database, also a deleted one. No later step can go back to its past. */
export const erase: Step['plan'] = ({ name, state, past, backups }) => {
  if (state === undefined && past.length === 0) return undefined
  const forget = (): void => {
    for (const list of [past as unknown[], backups]) list.length = 0
  }
  return {
    refusals: [state?.settings.protected && 'DATABASE_PROTECTED'],
    // A job of an earlier step may still copy it.
    excuses: ['CONFLICT'],
    after: [undefined],
    send: async ({ client }) => {
      await client.databases.erase(name).catch((error: unknown) => {
        if (isDbClusterError(error) && error.code === 'OUTCOME_UNKNOWN' && !state?.settings.protected) forget()
        throw error
      })
      forget()
      const left = await client.backups.of(name).catch(() => [])
      if (left.length > 0) throw new Error(`${name} is erased, and has backups: ${JSON.stringify(left)}`)
    },
  }
}
