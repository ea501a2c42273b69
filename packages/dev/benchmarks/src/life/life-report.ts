import { markdownTable } from '../report.js'
import { median } from '../throughput/comparison.js'
import type { Measurement, Round } from './measure.js'
import type { RowName } from './options.js'
import { type Turn, totalMs } from './turn.js'

/** The targets are the highest ratios to the bare cycle, and the largest size of a replica. */
interface Row {
  readonly title: string
  readonly processor: number
  readonly answer?: number
  readonly kibibytes?: number
}

const ROWS: Readonly<Record<RowName, Row>> = {
  signup: { title: 'sign-up with `"wake": false`', processor: 0.5, answer: 0.5, kibibytes: 48 },
  first: { title: 'first write to a new name', processor: 3 },
  wake: { title: 'write to a sleeping database', processor: 2.5, answer: 1.7 },
  repair: { title: 'repair of a sleeping database', processor: 0.5 },
}

/**
 * One table of times, and one of the replicas afterwards. Each time and ratio is the median over the rounds.
 * @param results for each row, this checkout's and then the other one's
 */
export const lifeReport = (results: ReadonlyMap<RowName, readonly Measurement[]>): string => {
  const bare = [...results.values()].flatMap(([own]) => own?.rounds.map((round) => round.bare) ?? [])
  const rows = [...results].flatMap(([name, sides]) =>
    sides.map((side, at) => ({ name, ...ROWS[name], ...(at > 0 && { title: 'the other checkout' }), ...side })),
  )
  const times = rows.map(({ name, title, processor, answer, rounds }) => {
    const turns = rounds.map(({ ours }) => ours)
    const answers = name === 'repair' ? ['', ''] : [cell(turns, answerMs), judged(ratio(rounds, answerMs), answer)]
    return [title, ...processorCells(turns), judged(ratio(rounds, totalMs), processor), ...answers]
  })
  const replicas = rows.map(({ title, kibibytes, disk, unrecorded }) => [
    title,
    judged(disk.bytes / 1024, kibibytes),
    disk.files,
    unrecorded,
  ])
  return [
    markdownTable(
      ['ms', 'nodes', 'children', 'rqlited', 'processor time', 'to bare', 'answer', 'to bare'],
      [['bare cycle', ...processorCells(bare), 1, cell(bare, answerMs), 1], ...times],
    ),
    markdownTable(['a sleeping replica after the', 'KiB', 'files', 'replicas without a stop record'], replicas),
  ].join('\n\n')
}

const answerMs = ({ answers }: Turn): number => answers.percentile(0.5)

const cell = (turns: readonly Turn[], of: (turn: Turn) => number): string => median(turns.map(of)).toFixed(0)

const processorCells = (turns: readonly Turn[]): readonly string[] => [
  ...(['nodes', 'children', 'rqlited'] as const).map((kind) => cell(turns, ({ used }) => used[kind])),
  cell(turns, totalMs),
]

const ratio = (rounds: readonly Round[], of: (turn: Turn) => number): number =>
  Number(median(rounds.map(({ ours, bare }) => of(ours) / of(bare))).toFixed(2))

const judged = (value: number, target: number | undefined): string =>
  target === undefined ? String(value) : `${value} (${value <= target ? 'meets' : 'misses'} ${target})`
