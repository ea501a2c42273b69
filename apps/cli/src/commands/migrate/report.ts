import type { Migrations } from '@dbcluster/client'
import { toErrorBody } from '@dbcluster/protocol'
import pc from 'picocolors'
import { listed } from '../../terminal/listed.js'
import { withoutControls } from '../../terminal/text-width.js'
import { formatCount } from '../../terminal/units.js'
import type { Outcome } from './each.js'

/** The result of one `dbcluster migrate` command. */
export interface Run {
  readonly outcomes: readonly Outcome[]
  /** The databases that were skipped because the command stopped early, after too many failures, after `--first`, or for the reason in `unfinished`. */
  readonly notTried: readonly string[]
  /** A message that explains why newly created databases may still be unmigrated. Absent if there is no such risk. */
  readonly unfinished?: string
}

/** A dry run truncates each statement to this many characters. */
const SHOWN_CHARS = 100

/** Lists the migrations that were applied or recorded in one database. Returns undefined if the database was not changed. */
export const outcomeLine = ({ database, applied, recorded }: Outcome): string | undefined => {
  const parts = [...part('recorded', recorded), ...part('applied', applied)]
  return parts.length === 0 ? undefined : `${database}: ${parts.join('; ')}`
}

/** Whether the command changed the database, either by running a migration or by recording one as done without running it. */
export const hasChanged = ({ applied, recorded }: Outcome): boolean => applied.length + recorded.length > 0

/** Whether the database has migrations left to run, or left to mark as done. Used for `--status` and `--dry-run`. */
export const isBehind = ({ status, error }: Outcome): boolean =>
  error === undefined && status !== undefined && status.pending.length + status.toRecord.length > 0

/** Lists the databases that have pending migrations. Databases that need the same migrations are grouped. */
export const pendingLines = ({ outcomes }: Run): readonly string[] =>
  grouped(outcomes.filter(isBehind), ({ status }) =>
    [...part('to record', status?.toRecord ?? []), ...part('pending', status?.pending ?? [])].join('; '),
  ).flatMap(({ text, names }) => [text, `  in ${formatCount(names.length, 'database')}: ${listed(names)}`])

/** Lists the statements of each migration that is pending in at least one database. */
export const statementLines = ({ outcomes }: Run, { list }: Migrations): readonly string[] => {
  const pending = new Set(outcomes.filter(isBehind).flatMap(({ status }) => status?.pending ?? []))
  return list
    .filter(({ name }) => pending.has(name))
    .flatMap(({ file, statements, foreignKeys, keysDependOnSchema }) => [
      `${withoutControls(file)}: ${formatCount(statements.length, 'statement')}${foreignKeys ? '' : ', with foreign keys off'}${keysDependOnSchema ? ' if one refers to a dropped table' : ''}`,
      ...statements.map(({ sql, line }) => {
        const text = sql.replace(/\s+/g, ' ')
        const shown = text.length > SHOWN_CHARS ? `${text.slice(0, SHOWN_CHARS)}…` : text
        return `${String(line).padStart(6)}  ${withoutControls(shown)}`
      }),
    ])
}

/** Lists the warnings, the failures, and any applied migrations that the folder lacks. Databases with the same message are grouped. */
export const problemLines = ({ outcomes, notTried, unfinished }: Run): readonly string[] => {
  const failed = outcomes.filter(({ error }) => error !== undefined)
  const ahead = outcomes.filter(({ error, missing }) => error === undefined && missing.length > 0)
  const noted = outcomes.flatMap((outcome) => outcome.notes?.map((note) => ({ ...outcome, notes: [note] })) ?? [])
  return [
    ...grouped(noted, ({ notes }) => `Note: ${notes?.[0]}`).flatMap(({ text, names }) => [
      withoutControls(text),
      `  in ${formatCount(names.length, 'database')}: ${listed(names)}`,
    ]),
    ...grouped(ahead, ({ missing }) => `Note: the folder lacks ${listed(missing)}`).flatMap(({ text, names }) => [
      text,
      `  applied in ${formatCount(names.length, 'database')}: ${listed(names)}`,
    ]),
    ...grouped(failed, ({ error }) => `${error?.message} (${error?.code})`).flatMap(({ text, names, first }) => [
      pc.red(withoutControls(text)),
      `  in ${formatCount(names.length, 'database')}: ${listed(names)}`,
      ...(first.error?.hint === undefined ? [] : [`  ${pc.bold('What to do:')} ${withoutControls(first.error.hint)}`]),
    ]),
    ...(unfinished === undefined ? [] : [`${withoutControls(unfinished)}. Run the command again.`]),
    ...(notTried.length === 0 || unfinished !== undefined
      ? []
      : [
          failed.length === 0
            ? 'Run the command without --first for the others.'
            : `Stopped after ${formatCount(failed.length, 'failure')}. Remove their cause and run the command again; a higher --max-failures goes past them.`,
        ]),
  ]
}

/** Formats one line that says how many databases are migrated, pending, up to date, failed or not tried. */
export const summaryLine = (run: Run): string => {
  const { databases, migrated, pending, up_to_date, failed, not_tried } = countsOf(run)
  const parts = Object.entries({ migrated, pending, 'up to date': up_to_date, failed, 'not tried': not_tried })
    .filter(([, count]) => count > 0)
    .map(([what, count]) => `${count.toLocaleString('en-US')} ${what}`)
  return `${formatCount(databases, 'database')}: ${parts.join(', ')}`
}

/** Converts the result of the command into the object that `--json` prints. */
export const runAsJson = (run: Run) => ({
  counts: countsOf(run),
  unfinished: run.unfinished,
  databases: [
    ...run.outcomes.map((outcome) => {
      const { database, applied, recorded, missing, notes, status, error } = outcome
      const lists =
        status === undefined
          ? { applied, recorded }
          : {
              pending: status.pending,
              to_record: status.toRecord,
              changed: status.changed,
              out_of_order: status.outOfOrder,
            }
      return {
        database,
        state: stateOf(outcome),
        ...lists,
        missing,
        notes,
        ...(error && { error: toErrorBody(error) }),
      }
    }),
    ...run.notTried.map((database) => ({ database, state: 'not_tried' })),
  ],
})

const stateOf = (outcome: Outcome): 'failed' | 'migrated' | 'pending' | 'up_to_date' => {
  if (outcome.error !== undefined) return 'failed'
  if (hasChanged(outcome)) return 'migrated'
  return isBehind(outcome) ? 'pending' : 'up_to_date'
}

const countsOf = ({ outcomes, notTried }: Run) => {
  const counts = { migrated: 0, pending: 0, up_to_date: 0, failed: 0 }
  for (const outcome of outcomes) counts[stateOf(outcome)]++
  return { databases: outcomes.length + notTried.length, ...counts, not_tried: notTried.length }
}

const part = (what: string, names: readonly string[]): readonly string[] =>
  names.length === 0 ? [] : [`${what} ${listed(names)}`]

interface Group {
  readonly text: string
  readonly first: Outcome
  readonly names: string[]
}

const grouped = (outcomes: readonly Outcome[], textOf: (outcome: Outcome) => string): readonly Group[] => {
  const groups = new Map<string, Group>()
  for (const outcome of outcomes) {
    const text = textOf(outcome)
    const group = groups.get(text) ?? { text, first: outcome, names: [] }
    group.names.push(outcome.database)
    groups.set(text, group)
  }
  return [...groups.values()]
}
