import { eventually, type TestCluster } from '@dbcluster/testkit'

/** A time that is after all acknowledged writes, and before the next one. */
export const now = async (): Promise<Date> => {
  const atMs = Date.now() + 1
  await eventually('the clock has moved on', () => Date.now() > atMs, { everyMs: 1 })
  return new Date(atMs)
}

/** Resolves when the store has an image with a table, from after so many recoveries. */
export const hasImage = (cluster: TestCluster, database: string, recovery = 0): Promise<unknown> =>
  eventually(
    `${database} has an image`,
    async () =>
      (await cluster.ask(0, { op: 'backupsOf', database })).backups.some(
        ({ image, empty, position }) => image === true && empty !== true && position?.recovery === recovery,
      ),
    { everyMs: 100 },
  )
