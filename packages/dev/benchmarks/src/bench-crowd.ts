import { runCrowd } from '@dbcluster/testkit'
import { QUIET } from './quiet.js'
import { latencyTable } from './report.js'
import { Samples } from './samples.js'
import { profiled } from './throughput/clusters.js'
import { positiveInteger } from './throughput/options.js'

const AT_ONCE = 16
const DEFAULT_MAX_AWAKE = 20
/** One database in so many gets a second write. */
const AGAIN_ONE_IN = 5
const PROGRESS_EVERY = 50

/** A write to each of many more databases than the nodes have places, beside a busy database of another app. Exits with 1 on any failure. */
export const benchCrowd = async (
  runs: number,
  options: { readonly [K in 'databases' | 'max-awake' | 'profile']?: string | undefined },
): Promise<string> => {
  const databases = positiveInteger('databases', options.databases ?? runs)
  const maxAwake = positiveInteger('max-awake', options['max-awake'] ?? DEFAULT_MAX_AWAKE)
  const sinceMs = performance.now()
  const seconds = (): string => ((performance.now() - sinceMs) / 1_000).toFixed(0)
  const result = await runCrowd({
    databases,
    maxAwake,
    atOnce: AT_ONCE,
    again: Math.ceil(databases / AGAIN_ONE_IN),
    sets: QUIET.sets,
    ...(options.profile && { launcher: profiled(options.profile) }),
    onProgress: (writes) => writes % PROGRESS_EVERY === 0 && process.stderr.write(`${writes} writes, ${seconds()} s\n`),
  })
  const { failures, mostProcesses, portsPerRange } = result
  if (failures.length > 0 || mostProcesses > maxAwake) process.exitCode = 1
  return [
    `# ${databases} databases with ${maxAwake} places`,
    '',
    `Three nodes with \`max_awake: ${maxAwake}\` and ${portsPerRange} ports in each range. One write to each database, ${AT_ONCE} at a time, a second one`,
    'to some, and a check of all rows. Another app writes to its database all the time. Milliseconds.',
    '',
    latencyTable([
      { name: 'first write, which creates', samples: samplesOf(result.firstWritesMs) },
      { name: 'second write, which wakes', samples: samplesOf(result.secondWritesMs) },
      { name: 'write of the other app', samples: samplesOf(result.busyWritesMs) },
    ]),
    '',
    `${failures.length} failures. At most ${mostProcesses} \`rqlited\` ran on one node. It took ${seconds()} s:`,
    `\`pnpm bench crowd --databases ${databases} --max-awake ${maxAwake}\`.`,
    ...failures.slice(0, 20).map((failure) => `- ${failure}`),
    '',
  ].join('\n')
}

const samplesOf = (values: readonly number[]): Samples => {
  const samples = new Samples()
  for (const value of values) samples.add(value)
  return samples
}
