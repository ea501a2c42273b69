import { setFlagsFromString } from 'node:v8'
import type { Coordinator } from '@dbcluster/coordinator'

/** From about this number on, the metadata is most of the heap. */
const MANY_DATABASES = 20_000
const GROWTH_PERCENT = 50

/**
 * V8 lets its heap grow to four times the live data before it collects all garbage. That saves time in a small heap, but would take
 * gigabytes with many databases.
 * @param start reads the metadata. The limit applies meanwhile, because the number of databases is not known yet
 */
export const limitHeapGrowth = async (
  coordinator: Pick<Coordinator, 'countDatabases' | 'onChanged'>,
  start: () => Promise<void>,
): Promise<void> => {
  const hasMany = (): boolean => coordinator.countDatabases() >= MANY_DATABASES
  setGrowth(GROWTH_PERCENT)
  await start()
  if (hasMany()) return
  setGrowth(0)
  const stopListening = coordinator.onChanged(() => {
    if (!hasMany()) return
    setGrowth(GROWTH_PERCENT)
    stopListening()
  })
}

/** @param percent 0 leaves the choice to V8 */
const setGrowth = (percent: number): void => setFlagsFromString(`--heap-growing-percent=${percent}`)
