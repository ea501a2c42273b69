import type { JSX } from 'preact'
import { useEffect, useRef } from 'preact/hooks'
import { DatabasesPage } from './pages/databases/databases.js'
import { JobsPage } from './pages/jobs.js'
import { KeysPage } from './pages/keys.js'
import { NodesPage } from './pages/nodes.js'
import { OverviewPage } from './pages/overview/overview.js'
import { hrefOf, type Route } from './routes.js'
import { type Session, useSession } from './session.js'
import { Icon, Logo } from './ui/icons.js'
import { Empty, lazy, Page } from './ui/page.js'
import { Toasts } from './ui/toasts.js'

/** The pages of the menu, and who has them. The nodes check each request, whatever the menu shows. */
const MENU = [
  { page: 'overview', label: 'Overview', isFor: () => true },
  { page: 'databases', label: 'Databases', isFor: () => true },
  { page: 'query', label: 'Query many', isFor: () => true },
  { page: 'migrations', label: 'Migrations', isFor: () => true },
  { page: 'nodes', label: 'Nodes', isFor: ({ who }: Session) => who.operator },
  { page: 'capacity', label: 'Capacity', isFor: ({ who }: Session) => who.operator },
  { page: 'keys', label: 'Keys', isFor: (session: Session) => session.mayManageKeys },
  { page: 'jobs', label: 'Jobs', isFor: (session: Session) => session.mayManageKeys },
] as const

/** The menu, and the page that the address names. */
export const Shell = ({ route, onSignOut }: { readonly route: Route; readonly onSignOut: () => void }): JSX.Element => {
  const session = useSession()
  const { who } = session
  const main = useRef<HTMLElement>(null)
  const pageKey = route.page === 'database' ? `${route.app}/${route.database}` : route.page
  const lastPageKey = useRef(pageKey)
  // After a link, the keyboard and screen readers go on in the new page.
  useEffect(() => {
    if (lastPageKey.current === pageKey) return
    lastPageKey.current = pageKey
    main.current?.focus({ preventScroll: true })
    scrollTo(0, 0)
  }, [pageKey])
  const current = route.page === 'database' ? 'databases' : route.page
  const skip = (): void =>
    (main.current?.querySelector<HTMLElement>('[role=grid] [tabindex="0"]') ?? main.current)?.focus()
  return (
    <div class="shell">
      <button type="button" class="skip" onClick={skip}>
        Skip to the content
      </button>
      <header class="side">
        <Logo />
        <nav aria-label="Pages">
          {MENU.filter(({ isFor }) => isFor(session)).map(({ page, label }) => (
            <a
              key={page}
              href={hrefOf(page === 'overview' ? '' : page)}
              aria-current={page === current ? 'page' : undefined}
            >
              <Icon name={page} />
              {label}
            </a>
          ))}
        </nav>
        <div class="account">
          <p>
            <strong>{who.operator ? 'Operator' : who.app}</strong>
            <span>{who.operator ? 'all apps' : describeScope(session)}</span>
          </p>
          <button type="button" class="quiet" onClick={onSignOut}>
            Sign out
          </button>
        </div>
      </header>
      <main ref={main} tabIndex={-1}>
        <View key={pageKey} route={route} />
      </main>
      <Toasts />
    </div>
  )
}

const describeScope = ({ who: { scope, databases } }: Session): string => {
  if (databases === null) return `scope ${scope}`
  return `${scope} on ${databases.length === 1 ? databases[0] : `${databases.length} databases`}`
}

const View = ({ route }: { readonly route: Route }): JSX.Element => {
  const session = useSession()
  const entry = MENU.find(({ page }) => page === route.page)
  if (entry?.isFor(session) === false) {
    return (
      <Page title={entry.label}>
        <Empty title="Your credential cannot open this page">
          {entry.page === 'keys' || entry.page === 'jobs'
            ? 'It takes a credential with the scope admin, for all databases of the app.'
            : 'It is for operators. Run `dbcluster dashboard` on the machine of a node.'}
        </Empty>
      </Page>
    )
  }
  switch (route.page) {
    case 'overview':
      return <OverviewPage query={route.query} />
    case 'databases':
      return <DatabasesPage query={route.query} />
    case 'database':
      return <DatabaseView route={route} />
    case 'query':
      return <QueryManyView query={route.query} />
    case 'migrations':
      return <MigrationsView query={route.query} />
    case 'nodes':
      return <NodesPage />
    case 'capacity':
      return <CapacityView query={route.query} />
    case 'keys':
      return <KeysPage />
    case 'jobs':
      return <JobsPage />
    case 'unknown':
      return (
        <Page title="Not found">
          <Empty title="There is no page at this address">Choose one in the menu.</Empty>
        </Page>
      )
  }
}

const QueryManyView = lazy(async () => (await import('./pages/fleet/query-many.js')).QueryManyPage)
const MigrationsView = lazy(async () => (await import('./pages/fleet/migrations.js')).MigrationsPage)
const CapacityView = lazy(async () => (await import('./pages/capacity.js')).CapacityPage)
const DatabaseView = lazy(async () => (await import('./pages/database/database.js')).DatabasePage)
