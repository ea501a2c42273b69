import { markdownTable } from './report.js'
import { type Figure, type ScaleValues, scaleConfig } from './scale/options.js'
import { sleeperCosts } from './scale/sleeper-costs.js'

/** What very many databases cost. The command fails if a ratio is above its target. */
export const benchScale = async (rounds: number, values: ScaleValues): Promise<string> => {
  const config = scaleConfig(rounds, values)
  const figures = await sleeperCosts(config)
  const note = `The process of a node with ${config.sleepers} sleeping replicas. The baseline is that of an empty node.`
  if (figures.some(isMissed)) process.exitCode = 1
  return [
    '# Very many databases',
    '',
    markdownTable(['', 'baseline', 'measured', 'ratio', 'target', 'verdict'], figures.map(rowOf)),
    '',
    note,
    '',
  ].join('\n')
}

const isMissed = ({ base, value, target }: Figure): boolean => target !== undefined && !(value / base <= target)

const rowOf = (figure: Figure): readonly (string | number)[] => {
  const { title, base, value, target } = figure
  const verdict = target === undefined ? '' : isMissed(figure) ? 'missed' : 'met'
  return [title, format(base), format(value), (value / base).toFixed(2), target ?? '', verdict]
}

const format = (value: number): string => value.toFixed(value >= 100 ? 0 : 2)
