/** What readers of a replica's file do about damage (I17). */
import type { DatabaseComponents } from './components.js'

type Components = Pick<DatabaseComponents, 'coordinator' | 'replicas'>

/**
 * Verifies the local replica before its whole file is copied. That may mend the file, which ends all leases on it. So call it before
 * you take a lease, and never in a task of `whileAsleep`.
 * @returns false if another replica must be copied: this one is damaged, starts or stops
 */
export const mayCopy = async ({ coordinator }: Pick<Components, 'coordinator'>, name: string): Promise<boolean> =>
  (await coordinator.ask({ kind: 'verify', name })).mayCopy

/** Verifies a small sleeping file before it is read, and has it mended. @returns false if the file stays damaged */
export const mayReadAsleep = async ({ coordinator, replicas }: Components, name: string): Promise<boolean> => {
  const { checksum } = coordinator.ownReplica(name).stopped ?? {}
  if (checksum === undefined || replicas.integrity.mayRead(name, checksum)) return true
  await coordinator.ask({ kind: 'verify', name, isForRead: true }).catch(() => undefined)
  return replicas.integrity.mayRead(name, checksum)
}
