import { type DatabaseStatusResult, isDbClusterError } from '@dbcluster/client'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { LIVE_MS, useAction, useResource } from '../../hooks.js'
import { databaseHref, hrefOf, type Route, TABS, type Tab } from '../../routes.js'
import { useSession } from '../../session.js'
import { DatabaseBadges } from '../../ui/figures.js'
import { Icon } from '../../ui/icons.js'
import { Empty, Failure, Loaded, lazy, Page } from '../../ui/page.js'
import { Keys } from '../keys.js'
import { About } from './about.js'
import { Backups } from './backups.js'
import { Branches, BranchFacts } from './branches.js'
import { DeleteDialog } from './delete.js'
import { ExportDialog } from './export.js'
import { History } from './history/history.js'
import { open } from './open.js'
import { Queries } from './queries.js'
import { Rows } from './rows/rows.js'

type DatabaseRoute = Extract<Route, { page: 'database' }>

const TAB_NAMES: Readonly<Record<Tab, string>> = {
  about: 'About',
  rows: 'Rows',
  sql: 'SQL',
  queries: 'Top queries',
  history: 'History',
  branches: 'Branches',
  backups: 'Backups',
  keys: 'Keys',
}

/** What is in a database, and what does it do? */
export const DatabasePage = ({ route }: { readonly route: DatabaseRoute }): JSX.Element => {
  const session = useSession()
  const ref = { app: route.app, database: route.database }
  const status = useResource(async (given, signal) => (await open(given, ref)).status({ signal }), [ref], LIVE_MS)
  const isMissing = isDbClusterError(status.error) && status.error.code === 'DATABASE_NOT_FOUND'
  const value = isMissing ? undefined : status.value
  const [dialog, setDialog] = useState<'export' | 'delete' | undefined>(undefined)
  const sleepOrWake = useAction()
  const change = (to: 'wake' | 'hibernate'): void =>
    sleepOrWake.run(async () => {
      await (await open(session, ref))[to]()
      status.reload()
    })
  const isAsleep = value?.status === 'hibernating'
  const actions = value && (
    <>
      {(isAsleep || (value.status === 'active' && session.mayWrite)) && (
        <button type="button" aria-busy={sleepOrWake.isRunning} onClick={() => change(isAsleep ? 'wake' : 'hibernate')}>
          <Icon name={isAsleep ? 'awake' : 'asleep'} />
          {isAsleep ? 'Wake' : 'Sleep'}
        </button>
      )}
      <button type="button" onClick={() => setDialog('export')}>
        <Icon name="download" />
        Export
      </button>
      {session.isAdmin && (
        <button type="button" class="destroys" onClick={() => setDialog('delete')}>
          Delete
        </button>
      )}
    </>
  )
  const erase = isMissing && session.isAdmin && session.who.databases === null && (
    <button type="button" class="destroys" onClick={() => setDialog('delete')}>
      Erase
    </button>
  )
  const above = (
    <>
      <a href={hrefOf('databases')}>Databases</a>
      {session.who.operator && ` / ${ref.app}`}
    </>
  )
  const beside = value && (
    <>
      <DatabaseBadges of={value} />
      <BranchFacts of={ref} settings={value.settings} />
    </>
  )
  return (
    <Page title={ref.database} above={above} beside={beside} actions={actions || erase}>
      <nav class="tabs" aria-label="Views of the database">
        {TABS.filter((tab) => (tab === 'keys' ? session.mayManageKeys : tab !== 'backups' || session.isAdmin)).map(
          (tab) => (
            <a key={tab} href={databaseHref(ref, tab)} aria-current={tab === route.tab ? 'page' : undefined}>
              {TAB_NAMES[tab]}
            </a>
          ),
        )}
      </nav>
      <Failure error={sleepOrWake.error} />
      {route.tab === 'backups' ? (
        <Backups of={ref} exists={!isMissing} />
      ) : route.tab === 'history' ? (
        <History of={ref} exists={!isMissing} query={route.query} />
      ) : route.tab === 'keys' ? (
        <Keys of={ref} />
      ) : isMissing ? (
        <div class="card">
          <Empty title={`There is no database ${ref.database}`}>
            It was deleted, or never created. Looking at it does not create it.
          </Empty>
        </div>
      ) : (
        <Loaded resource={status}>
          {(loaded) => <TabView key={loaded.clusterId} route={route} status={loaded} />}
        </Loaded>
      )}
      {dialog === 'export' && <ExportDialog of={ref} onClose={() => setDialog(undefined)} />}
      {dialog === 'delete' && <DeleteDialog of={ref} exists={!isMissing} onClose={() => setDialog(undefined)} />}
    </Page>
  )
}

const TabView = ({
  route,
  status,
}: {
  readonly route: DatabaseRoute
  readonly status: DatabaseStatusResult
}): JSX.Element => {
  const of = { app: route.app, database: route.database }
  if (route.tab === 'rows') return <Rows of={of} query={route.query} />
  if (route.tab === 'branches') return <Branches of={of} query={route.query} />
  if (route.tab === 'sql') return <SqlView of={of} />
  return route.tab === 'queries' ? <Queries of={of} query={route.query} /> : <About of={of} status={status} />
}

const SqlView = lazy(async () => (await import('./sql/sql.js')).Sql)
