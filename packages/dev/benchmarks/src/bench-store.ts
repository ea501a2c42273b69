import { markdownTable } from './report.js'
import { startBucketServer } from './store/bucket.js'
import { farTimes, LATENCY_MS } from './store/far.js'
import { busyRequests, wakeRequests } from './store/requests.js'
import { chosen, refuseOthers } from './throughput/options.js'

const PARTS = ['busy', 'wake', 'far'] as const
const BUSY = { few: 6, many: 60 } as const
const TARGETS = { busyRatio: 1.3, wakeRequests: 4, farRatio: 2, farSeconds: 10 } as const

/** Options of the command line, as `parseArgs` takes them. */
export const STORE_OPTIONS = { parts: { type: 'string' } } as const

/** Their section of `--help`. */
export const STORE_USAGE = `Of store, which needs minio; a run is a wake:
  --parts ${PARTS.join(',')}`

type Row = readonly [what: string, figure: string, base: string, ratio: string, target: string, verdict: string]

const verdictOf = (isMet: boolean): string => (isMet ? 'met' : 'missed')

/** Requests to a bucket, and the time of long work in a far one. */
export const benchStore = async (
  runs: number,
  values: { readonly [K in keyof typeof STORE_OPTIONS]?: string },
): Promise<string> => {
  refuseOthers('store', [...Object.keys(STORE_OPTIONS), 'runs', 'rounds'], values)
  const parts = chosen('parts', PARTS, values.parts)
  await using server = await startBucketServer()
  const busy = async (): Promise<Row> => {
    const [many, few] = await Promise.all([busyRequests(server, BUSY.many), busyRequests(server, BUSY.few)])
    const what = `billed requests over two merges, ${BUSY.many} busy databases to ${BUSY.few}`
    return [
      what,
      `${many}`,
      `${few}`,
      (many / few).toFixed(2),
      `${TARGETS.busyRatio}`,
      verdictOf(many / few <= TARGETS.busyRatio),
    ]
  }
  const wake = async (): Promise<Row> => {
    const count = await wakeRequests(server, runs)
    const what = 'billed requests of a wake, a write, a sleep and their merge'
    return [what, count.toFixed(1), '', '', `${TARGETS.wakeRequests}`, verdictOf(count <= TARGETS.wakeRequests)]
  }
  const rows: Row[] = []
  if (parts.includes('busy')) rows.push(await busy())
  if (parts.includes('wake')) rows.push(await wake())
  for (const { work, nearS, farS } of parts.includes('far') ? await farTimes(server) : []) {
    const isMet = farS / nearS <= TARGETS.farRatio || farS - nearS <= TARGETS.farSeconds
    const [what, target] = [
      `a ${work} of a day, s at ${LATENCY_MS} ms to none`,
      `${TARGETS.farRatio}, or ${TARGETS.farSeconds} s more`,
    ]
    rows.push([what, farS.toFixed(1), nearS.toFixed(1), (farS / nearS).toFixed(2), target, verdictOf(isMet)])
  }
  const table = markdownTable(['', 'figure', 'base', 'ratio', 'at most', ''], rows)
  return `# The backup store\n\n${table}\n\nMinIO behind a proxy, three nodes, \`--runs ${runs}\`.\n`
}
