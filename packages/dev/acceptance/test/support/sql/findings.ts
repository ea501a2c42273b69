import type { Lane } from './lane.js'
import type { Difference, Group, Played, Way } from './play.js'
import { shrink } from './shrink.js'
import { type Statement, showStatement } from './statement.js'

/** The first difference of its kind, and what led to it. */
interface Finding {
  readonly seed: number
  readonly way: Way
  readonly lane: Lane
  readonly groups: readonly Group[]
  readonly difference: Difference
  count: number
}

/** Plays that may be spent on making one finding small. */
const SHRINK_TRIES = 150

/** Counts the statements of a run by way and verdict, and collects one difference of each kind. */
export class Findings {
  readonly #byWay = new Map<string, Map<string, number>>()
  readonly #refusals = new Map<string, number>()
  readonly #kinds = new Map<string, Finding>()

  /** Adds what one play has found. It prints each difference at once, since a run can be long. */
  add({ verdicts, differences }: Played, play: Omit<Finding, 'difference' | 'count'>): void {
    const counts = this.#byWay.get(showWay(play.way)) ?? new Map<string, number>()
    this.#byWay.set(showWay(play.way), counts)
    for (const verdict of verdicts.values()) {
      countUp(counts, verdict.replace(/:.*/, ''))
      if (verdict.startsWith('refused')) countUp(this.#refusals, verdict)
    }
    for (const difference of differences) {
      const kind = `${difference.aspect}, ${verbOf(difference.statement)}`
      const known = this.#kinds.get(kind) ?? { ...play, difference, count: 0 }
      const where = `seed ${play.seed}, ${showWay(play.way)}, in ${play.lane.database}: ${kind}`
      process.stdout.write(`${where}\n  ${showStatement(difference.statement)}\n${showAnswers(difference)}\n`)
      this.#kinds.set(kind, known)
      known.count += 1
    }
  }

  /** Statements with this verdict, or all. */
  count(verdict?: string): number {
    const entries = [...this.#byWay.values()].flatMap((counts) => [...counts])
    return entries.reduce((sum, [one, count]) => sum + (verdict === undefined || one === verdict ? count : 0), 0)
  }

  /** The counts as lines of text. */
  table(): string {
    const verdicts = ['same result', 'same error', 'refused', 'different']
    const line = (name: string, cells: readonly unknown[]): string =>
      name.padEnd(38) + cells.map((cell) => String(cell).padStart(13)).join('')
    const ways = [...this.#byWay].sort(([a], [b]) => a.localeCompare(b))
    return [
      line('', verdicts),
      ...ways.map(([way, counts]) =>
        line(
          way,
          verdicts.map((verdict) => counts.get(verdict) ?? 0),
        ),
      ),
      line(
        'all',
        verdicts.map((verdict) => this.count(verdict)),
      ),
      ...[...this.#refusals].map(([refusal, count]) => `${String(count).padStart(7)} ${refusal}`),
    ].join('\n')
  }

  /** Describes each kind of difference by a scenario. Until `untilMs`, it makes the scenarios small. */
  async reports(untilMs: number): Promise<readonly string[]> {
    const findings = [...this.#kinds.values()]
    const reports: string[] = []
    await Promise.all(
      [...new Set(findings.map(({ lane }) => lane))].map(async (lane) => {
        for (const finding of findings.filter((one) => one.lane === lane)) reports.push(await report(finding, untilMs))
      }),
    )
    return reports
  }
}

const countUp = (counts: Map<string, number>, key: string): void => void counts.set(key, (counts.get(key) ?? 0) + 1)

const showWay = ({ api, node, mode }: Way): string => `${mode}, ${api}, ${node}`

const showAnswers = ({ got, expected }: Difference): string =>
  `  got:    ${got.slice(0, 600)}\n  SQLite: ${expected.slice(0, 600)}`

const verbOf = ({ sql }: Statement): string => /^(?:CREATE )?\w+/.exec(sql)?.[0] ?? ''

const report = async ({ seed, way, lane, groups, difference, count }: Finding, untilMs: number): Promise<string> => {
  const end = groups.findIndex((group) => group.includes(difference.statement))
  const last = groups[end] ?? []
  const cut = end < 0 ? groups : [...groups.slice(0, end), last.slice(0, last.indexOf(difference.statement) + 1)]
  let shown = difference
  const stillFails = async (smaller: readonly Group[]): Promise<boolean> => {
    if (Date.now() > untilMs) return false
    const { differences } = await lane.play(smaller, way, false)
    const isLast = ({ statement }: Difference): boolean => end < 0 || statement === smaller.at(-1)?.at(-1)
    const same = differences.find((one) => one.aspect === difference.aspect && isLast(one))
    shown = same ?? shown
    return same !== undefined
  }
  const small = (await stillFails(cut)) ? await shrink(cut, stillFails, SHRINK_TRIES) : [[difference.statement]]
  return [
    `${difference.aspect}: ${count} times, first with seed ${seed} (${showWay(way)}, in ${lane.database})`,
    small
      .map((group) => group.map((statement) => `  ${showStatement(statement)}`).join('\n'))
      .join('\n  -- next group\n'),
    showAnswers(shown),
  ].join('\n')
}
