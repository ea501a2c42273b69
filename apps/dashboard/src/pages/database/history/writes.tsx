import type { HistoryEntry } from '@dbcluster/client'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { formatCount, formatNumber } from '../../../format.js'
import { Badge } from '../../../ui/figures.js'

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
  const left = writes.length - count
  return (
    <ul class="writes">
      {writes.slice(0, count).map((write, at) => (
        <li key={at}>
          <Text text={write.sql} />
          {write.args !== undefined && <Text text={`-- ${argumentsOf(write.args).join(', ')}`} isDim />}
          <small>
            <Outcome of={write} />
            <bdi>{write.caller ?? 'caller unknown'}</bdi>
          </small>
        </li>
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
