import type { HistoryOptions } from '@dbcluster/client'
import type { JSX } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import type { Query } from '../../../routes.js'
import { Form, TextField } from '../../../ui/fields.js'
import { Failure } from '../../../ui/page.js'
import { readTypedTime, toTypedTime } from './times.js'

/** Which writes are wanted, apart from the search. */
export type Range = Pick<HistoryOptions, 'minRows'> & {
  readonly since?: string | undefined
  readonly until?: string | undefined
}

const COUNT = /^\d{1,15}$/

/** The range in an address. What is malformed there is left out, and the form shows it as empty. */
export const rangeIn = (query: URLSearchParams): Range => {
  const timeOf = (name: string): string | undefined => {
    const timeMs = Date.parse(query.get(name) ?? '')
    return timeMs >= 0 ? new Date(timeMs).toISOString() : undefined
  }
  const rows = query.get('rows') ?? ''
  return { since: timeOf('since'), until: timeOf('until'), minRows: COUNT.test(rows) ? Number(rows) : undefined }
}

const typedOf = ({ since, until, minRows }: Range) => ({
  since: since === undefined ? '' : toTypedTime(Date.parse(since)),
  until: until === undefined ? '' : toTypedTime(Date.parse(until)),
  rows: String(minRows ?? ''),
})

/** Filters by time and by rows changed. */
export const RangeForm = (props: {
  readonly range: Range
  readonly onChange: (changes: Query) => void
}): JSX.Element => {
  const { range, onChange } = props
  const shown = typedOf(range)
  const [typed, setTyped] = useState(shown)
  const [error, setError] = useState<unknown>(undefined)
  // The address also changes with the browser's buttons.
  useEffect(() => setTyped(shown), [JSON.stringify(range)])
  // A field that was not touched keeps its milliseconds.
  const timeOf = (name: 'since' | 'until'): string | undefined =>
    typed[name] === shown[name] ? range[name] : typed[name].trim() === '' ? undefined : readTypedTime(typed[name])
  const read = (): Query => {
    const [since, until, rows] = [timeOf('since'), timeOf('until'), typed.rows.trim()]
    if (since && until && since > until) throw new Error('From is later than To. A duration counts back from now.')
    if (rows !== '' && !COUNT.test(rows))
      throw new Error(`${JSON.stringify(rows.slice(0, 40))} is no number of rows. Type a whole number, such as 100.`)
    return { since, until, rows }
  }
  const apply = (changes: () => Query): void => {
    try {
      onChange(changes())
      setError(undefined)
    } catch (thrown) {
      setError(thrown)
    }
  }
  const field = (name: keyof typeof typed, label: string, placeholder: string): JSX.Element => (
    <TextField
      label={label}
      placeholder={placeholder}
      value={typed[name]}
      onChange={(text) => setTyped((last) => ({ ...last, [name]: text }))}
    />
  )
  return (
    <>
      <Form class="toolbar fill range" aria-label="Filter" onSubmit={() => apply(read)}>
        {field('since', 'From', '2h, or date and time')}
        {field('until', 'To', 'now')}
        {field('rows', 'Rows changed, at least', 'any')}
        <button type="submit">Filter</button>
        {Object.values(shown).some(Boolean) && (
          <button type="button" onClick={() => apply(() => ({ since: '', until: '', rows: '' }))}>
            Clear
          </button>
        )}
      </Form>
      <Failure error={error} />
    </>
  )
}
