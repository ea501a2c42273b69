import { rmSync } from 'node:fs'
import type { Random } from './cluster.js'

/** One random sequence of steps. */
interface Playable {
  /** It is deleted afterwards. */
  readonly folder: string
  readonly steps: readonly string[]
  run(): Promise<void>
}

/**
 * Runs a model once for each seed. `DBCLUSTER_TEST_SEED` moves the seeds, so that 1 becomes that number.
 * @throws Error with the seed, the fault and the steps that led to it
 */
export const playSeeds = async (
  firstSeed: number,
  count: number,
  create: (random: Random) => Playable,
): Promise<void> => {
  const first = firstSeed - 1 + Number(process.env.DBCLUSTER_TEST_SEED ?? 1)
  for (let seed = first; seed < first + count; seed += 1) {
    const play = create(randomOf(seed))
    try {
      await play.run()
    } catch (cause) {
      throw new Error(`DBCLUSTER_TEST_SEED=${seed}: ${(cause as Error).message}\n${play.steps.join(', ')}`, { cause })
    } finally {
      rmSync(play.folder, { recursive: true })
    }
  }
}

/** A Weyl sequence, mixed by the last step of MurmurHash3. */
const randomOf = (seed: number): Random => {
  let state = Math.imul(seed, 0x2545f491)
  return (count) => {
    state = (state + 0x9e3779b9) | 0
    const first = Math.imul(state ^ (state >>> 16), 0x85ebca6b)
    const second = Math.imul(first ^ (first >>> 13), 0xc2b2ae35)
    return Math.floor((((second ^ (second >>> 16)) >>> 0) / 2 ** 32) * count)
  }
}
