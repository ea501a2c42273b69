import { parseArgs } from 'node:util'
import type { Fault } from './nemesis/fault.js'
import { FAULTS_BY_NAME } from './nemesis/faults/all.js'

/** With the other databases, they fit on three nodes. */
const IDLE_MAX = 20

export const USAGE = `Tortures real nodes and gateways, and judges what their clients saw.

  pnpm torture [--minutes M] [--seed S] [--out DIRECTORY]   a run (default: 3 minutes, a new seed)
  pnpm torture --faults NAME,NAME                           a run with these kinds of fault only
  pnpm torture --faults machine                             with the faults of machines only; "all" adds them to the others
  pnpm torture --idle N                                     with N more databases that stay awake, mostly paused (0 to ${IDLE_MAX})
  pnpm torture check FILE                                   judges the history of an earlier run again
`

/** What is wanted. */
export type Arguments =
  | { readonly command: 'help' }
  | { readonly command: 'check'; readonly file: string }
  | {
      readonly command: 'run'
      readonly minutes: number
      readonly seed: number
      readonly idle: number
      /** The kinds of fault that the caller chose; undefined for all. */
      readonly faults: readonly Fault[] | undefined
      /** Where history, report and the logs of a failed run go. */
      readonly out: string | undefined
      /** Pid of the process that started this one within namespaces of its own. */
      readonly inside: number | undefined
    }

/** @throws Error with what is wrong with the arguments */
export const readArguments = (argv: readonly string[], newSeed: () => number): Arguments => {
  const { values, positionals } = parseArgs({
    // pnpm hands on the `--` that it was given.
    args: argv.filter((argument) => argument !== '--'),
    allowPositionals: true,
    options: {
      minutes: { type: 'string', default: '3' },
      idle: { type: 'string', default: '0' },
      seed: { type: 'string' },
      faults: { type: 'string' },
      out: { type: 'string' },
      inside: { type: 'string' },
      help: { type: 'boolean', short: 'h', default: false },
    },
  })
  if (values.help) return { command: 'help' }
  const [command, file] = positionals
  if (command === 'check' && file !== undefined) return { command, file }
  if (command !== undefined) throw new Error(`${positionals.join(' ')} is not known\n\n${USAGE}`)
  const minutes = Number(values.minutes)
  const seed = values.seed === undefined ? newSeed() : Number(values.seed)
  if (!(minutes > 0)) throw new Error(`--minutes ${values.minutes}: a positive number is expected`)
  if (!Number.isInteger(seed) || seed < 0) throw new Error(`--seed ${values.seed}: a whole number is expected`)
  const idle = Number(values.idle)
  if (!Number.isInteger(idle) || idle < 0 || idle > IDLE_MAX)
    throw new Error(`--idle ${values.idle}: a whole number from 0 to ${IDLE_MAX} is expected`)
  const inside = values.inside === undefined ? undefined : Number(values.inside)
  const faults = values.faults?.split(',').flatMap(faultsNamed)
  return { command: 'run', minutes, seed, idle, faults, out: values.out, inside }
}

const faultsNamed = (name: string): readonly Fault[] => {
  const found = FAULTS_BY_NAME.get(name)
  if (found !== undefined) return found
  throw new Error(`--faults ${name}: one of ${[...FAULTS_BY_NAME.keys()].join(', ')} is expected`)
}
