import { checkAppName } from '@dbcluster/protocol/client'
import type { JSX } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import { formatNumber } from '../../format.js'
import { useAction, useResource } from '../../hooks.js'
import { hrefOf } from '../../routes.js'
import { useSession } from '../../session.js'
import { Checkbox, TextField } from '../../ui/fields.js'
import { Icon } from '../../ui/icons.js'
import { Failure, Page } from '../../ui/page.js'
import { open } from '../database/open.js'
import { useEditor } from '../database/sql/use-editor.js'
import { filtersIn } from '../databases/search.js'
import { Answers, summarize } from './answers.js'
import { choose } from './choose.js'
import { WithFirstApp } from './first-app.js'
import { type Found, nothingFound, readMany } from './read-many.js'

/** Answers arrive by the thousand each second. The page shows them at this interval. */
const REDRAW_MS = 250

/** Runs one read in each database that a search selects. It wakes none of them. */
export const QueryManyPage = ({ query }: { readonly query: URLSearchParams }): JSX.Element => (
  <Page title="Query many">
    <WithFirstApp>{(app) => <QueryMany firstApp={app} query={query} />}</WithFirstApp>
  </Page>
)

const QueryMany = ({
  firstApp,
  query,
}: {
  readonly firstApp: string
  readonly query: URLSearchParams
}): JSX.Element => {
  const session = useSession()
  const { operator } = session.who
  const given = {
    app: (operator && query.get('app')) || firstApp,
    search: query.get('search') ?? '',
    withAll: query.has('all'),
  }
  const [typed, setTyped] = useState(given)
  useEffect(() => setTyped(given), [JSON.stringify(given)])
  const [last, setLast] = useState<{ readonly app: string; readonly found: Found } | undefined>(undefined)
  const [listed, setListed] = useState(0)
  const action = useAction()
  useEffect(() => action.cancel, [])

  const read = async (signal: AbortSignal): Promise<void> => {
    setLast(undefined)
    setListed(0)
    const sql = editor.current?.chosenText().trim() ?? ''
    if (sql === '') throw new Error('There is no statement to run. Type one, such as SELECT count(*) FROM orders.')
    const { search, withAll } = typed
    const app = checkAppName(typed.app.trim())
    location.replace(hrefOf('query', { app: operator ? app : '', search, all: withAll ? 1 : '' }))
    const options = { app, withAll, signal, onListed: setListed }
    await follow(
      app,
      nothingFound(sql, await choose(session.client(app).databases, filtersIn(search), options)),
      signal,
    )
  }
  const follow = async (app: string, from: Found, signal: AbortSignal): Promise<void> => {
    let found = from
    const draw = (): void => setLast((shown) => (shown?.found === found ? shown : { app, found }))
    const timer = setInterval(draw, REDRAW_MS)
    try {
      for await (const next of readMany(session.client(app).databases, from, signal)) found = next
    } finally {
      clearInterval(timer)
      draw()
    }
  }
  const start = (work: (signal: AbortSignal) => Promise<void>): void =>
    action.run((signal) => work(signal).catch((error: unknown) => signal.aborted || Promise.reject(error)))
  const run = (): void => start(read)
  // A query that has no position yet, such as a refused one, has nothing to continue from.
  const paused = last?.found.state !== 'done' && last?.found.after !== undefined ? last : undefined
  const resume = paused && ((): void => start((signal) => follow(paused.app, paused.found, signal)))
  // Completion offers the tables of the first database.
  const schema = useResource(
    async (current, signal) => {
      const { app, search } = given
      const [database] = await current.client(app).databases.list({ ...filtersIn(search), limit: 1, signal })
      return database === undefined
        ? undefined
        : (await open(current, { app, database })).schema({ peek: true, signal })
    },
    [given.app, given.search],
  )
  const { host, editor } = useEditor('draft of many', run, schema.value?.tables)

  const status = last
    ? summarize(last.found)
    : action.isRunning
      ? `Listing the databases: ${formatNumber(listed)} so far…`
      : 'Ctrl+Enter runs one read in each database.'
  return (
    <>
      <div class="toolbar selection">
        {operator && <TextField label="App" value={typed.app} onChange={(app) => setTyped({ ...typed, app })} />}
        <TextField
          label="Databases"
          placeholder="all, or tenant-* or plan=pro"
          value={typed.search}
          onChange={(search) => setTyped({ ...typed, search })}
        />
        <Checkbox
          label="Also templates, branches and restored copies"
          value={typed.withAll}
          onChange={(withAll) => setTyped({ ...typed, withAll })}
        />
      </div>
      <div class="card flush editor">
        <div ref={host} />
        <div class="toolbar">
          <button type="button" class="primary" aria-busy={action.isRunning} onClick={run}>
            <Icon name="run" />
            Run
          </button>
          {/* One button, so that it keeps the focus. */}
          {(action.isRunning || resume) && (
            <button type="button" onClick={action.isRunning ? action.cancel : resume}>
              {action.isRunning ? 'Stop' : 'Continue'}
            </button>
          )}
          <span class="dim" role="status" aria-busy={action.isRunning}>
            {status}
          </span>
        </div>
      </div>
      <Failure error={action.error} />
      {last && <Answers {...last} isRunning={action.isRunning} />}
    </>
  )
}
