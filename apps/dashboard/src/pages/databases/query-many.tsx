import type { SqlValue } from '@dbcluster/client'
import { checkAppName } from '@dbcluster/protocol/client'
import type { JSX } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import { asSentence, formatCount, formatNumber } from '../../format.js'
import { useAction } from '../../hooks.js'
import { useSession } from '../../session.js'
import { Dialog } from '../../ui/dialog.js'
import { TextField } from '../../ui/fields.js'
import { Failure, Notice } from '../../ui/page.js'
import { Result } from '../database/sql/results.js'
import { filtersIn } from './search.js'

/** The query ends at the database with which it reaches this many rows. */
const ROWS_MAX = 10_000
const FAILURES_SHOWN = 5

/** What the databases have answered so far. */
interface Found {
  readonly sql: string
  columns?: readonly string[]
  /** Each begins with the name of its database. */
  readonly values: (readonly SqlValue[])[]
  readonly failures: string[]
  read: number
  isComplete: boolean
}

/** Runs one read in each database that a search selects. It wakes none of them. */
export const QueryManyDialog = (props: { readonly search: string; readonly onClose: () => void }): JSX.Element => {
  const session = useSession()
  const [app, setApp] = useState(session.who.operator ? '' : session.who.app)
  const [search, setSearch] = useState(props.search)
  const [sql, setSql] = useState('')
  const [found, setFound] = useState<Found | undefined>(undefined)
  const action = useAction()
  useEffect(() => action.cancel, [])
  const run = async (signal: AbortSignal): Promise<void> => {
    setFound(undefined)
    const all: Found = { sql, values: [], failures: [], read: 0, isComplete: false }
    const { databases } = session.client(checkAppName(app.trim()))
    for await (const one of databases.query(filtersIn(search), sql, { signal })) {
      if (all.values.length >= ROWS_MAX) return
      all.read += 1
      if (one.error === undefined) all.columns ??= one.columns
      if (one.error !== undefined) all.failures.push(`${one.database}: ${asSentence(one.error.message)}`)
      else if (JSON.stringify(one.columns) !== JSON.stringify(all.columns))
        all.failures.push(`${one.database}: Its result has other columns.`)
      else for (const row of one.values) all.values.push([one.database, ...row])
      setFound({ ...all })
    }
    setFound({ ...all, isComplete: true })
  }
  const submit = (event: Event): void => {
    event.preventDefault()
    action.run(run)
  }
  return (
    <Dialog title="Query many databases" onClose={props.onClose}>
      <form class="many" onSubmit={submit}>
        {session.who.operator && <TextField label="App" value={app} onChange={setApp} isRequired />}
        <TextField
          label="Databases"
          placeholder="all"
          hint="A part of the name, a pattern such as tenant-*, or labels such as plan=pro."
          value={search}
          onChange={setSearch}
        />
        <TextField
          label="One read"
          placeholder="SELECT count(*) FROM orders"
          value={sql}
          onChange={setSql}
          isRequired
        />
        <Failure error={action.error} />
        {found && <Answers of={found} isRunning={action.isRunning} />}
        <footer>
          <button type="button" onClick={action.isRunning ? action.cancel : props.onClose}>
            {action.isRunning ? 'Stop' : 'Close'}
          </button>
          <button type="submit" class="primary" aria-busy={action.isRunning}>
            Run
          </button>
        </footer>
      </form>
    </Dialog>
  )
}

const Answers = ({ of, isRunning }: { readonly of: Found; readonly isRunning: boolean }): JSX.Element => {
  const { sql, columns, values, failures, read, isComplete } = of
  const count = formatCount(read, 'database')
  return (
    <>
      <p role="status">{isRunning ? `${count} so far…` : `${count} read.`}</p>
      {!isRunning && !isComplete && (
        <Notice tone="warning">
          The other databases were not read. A query here ends at {formatNumber(ROWS_MAX)} rows, or when you stop it.
        </Notice>
      )}
      {failures.length > 0 && (
        <Notice tone="warning">
          <strong>The result lacks {formatCount(failures.length, 'database')}.</strong>
          {failures.slice(0, FAILURES_SHOWN).map((failure) => (
            <p key={failure}>{failure}</p>
          ))}
        </Notice>
      )}
      {!isRunning && columns && (
        <Result outcome={{ sql, columns: ['database', ...columns], values }} name="databases" />
      )}
    </>
  )
}
