import type { HistoryEntry } from '@dbcluster/client'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { formatCount, formatNumber } from '../../../format.js'
import { Badge } from '../../../ui/figures.js'
import { Caller } from './callers.js'
import { migrationIn, plainRowEdit } from './plain-forms.js'

/** A transaction may have 10,000 statements, and a statement a million characters. More is shown on request. */
const WRITES_SHOWN = 5
const WRITES_PER_CLICK = 200
const CHARS_SHOWN = 300

/** Statements, each with its outcome and its caller. */
export const Writes = ({
  writes,
  shown = WRITES_SHOWN,
}: {
  readonly writes: readonly HistoryEntry[]
  readonly shown?: number
}): JSX.Element => {
  const [count, setCount] = useState(shown)
  const [isRaw, setRaw] = useState(false)
  const migration = migrationIn(writes)
  const listed = migration === undefined || isRaw ? writes : migration.writes
  const end = count + listed.length - (migration?.writes ?? writes).length
  const left = listed.length - end
  return (
    <ul class="writes">
      {migration && (
        <li>
          <strong>
            Migration <bdi>{migration.name}</bdi>
          </strong>
          <small>
            <button type="button" class="link" aria-expanded={isRaw} onClick={() => setRaw(!isRaw)}>
              {isRaw ? 'Hide' : 'Show'} its 3 writes to dbcluster_migrations
            </button>
          </small>
        </li>
      )}
      {listed.slice(0, end).map((write, at) => (
        <Write key={`${isRaw} ${at}`} of={write} />
      ))}
      {left > 0 && (
        <li>
          <button type="button" class="link" onClick={() => setCount(count + WRITES_PER_CLICK)}>
            Show more ({formatNumber(left)} left)
          </button>
        </li>
      )}
    </ul>
  )
}

const Write = ({ of }: { readonly of: HistoryEntry }): JSX.Element => {
  const [isRaw, setRaw] = useState(false)
  const plain = plainRowEdit(of)
  const isPlain = plain !== undefined && !isRaw
  return (
    <li>
      <Text text={isPlain ? plain : of.sql} />
      {!isPlain && of.args !== undefined && <Text text={`-- ${argumentsOf(of.args).join(', ')}`} isDim />}
      <small>
        <Outcome of={of} />
        <Caller subject={of.caller} />
        {plain !== undefined && (
          <button type="button" class="link" aria-expanded={isRaw} onClick={() => setRaw(!isRaw)}>
            {isRaw ? 'Hide' : 'Show'} the full SQL
          </button>
        )}
      </small>
    </li>
  )
}

const argumentsOf = (args: NonNullable<HistoryEntry['args']>): readonly string[] =>
  Array.isArray(args) ? args : Object.entries(args).map(([name, value]) => `${name} = ${value}`)

const Text = ({ text, isDim = false }: { readonly text: string; readonly isDim?: boolean }): JSX.Element => {
  const [isWhole, setWhole] = useState(false)
  const isCut = !isWhole && text.length > CHARS_SHOWN
  return (
    <div>
      <code class={isDim ? 'dim' : undefined}>{isCut ? `${text.slice(0, CHARS_SHOWN)}… ` : text}</code>
      {isCut && (
        <button type="button" class="link" onClick={() => setWhole(true)}>
          Show all
        </button>
      )}
    </div>
  )
}

const Outcome = ({ of: { outcome, rows, error } }: { readonly of: HistoryEntry }): JSX.Element => {
  switch (outcome) {
    case 'applied':
      return <strong>{rows === null ? 'Applied' : formatCount(rows, 'row')}</strong>
    case 'failed':
      return <Badge tone="critical">{error === undefined ? 'Failed' : `Failed: ${error}`}</Badge>
    case 'rolled_back':
      return <Badge tone="remove">Rolled back</Badge>
    case 'unknown':
      return <Badge tone="warning">Outcome unknown</Badge>
  }
}
