import type { BehindResult } from '@dbcluster/client'
import { checkAppName, checkDatabaseName, LIMITS } from '@dbcluster/protocol/client'
import type { JSX } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import { formatCount, formatNumber } from '../../format.js'
import { LIVE_MS, useResource } from '../../hooks.js'
import { hrefOf } from '../../routes.js'
import { useSession } from '../../session.js'
import { Checkbox, Form, TextField } from '../../ui/fields.js'
import { Stats } from '../../ui/figures.js'
import { Card, Empty, Loaded, Notice, Page } from '../../ui/page.js'
import { filtersIn } from '../databases/search.js'
import { WithFirstApp } from './first-app.js'
import { NAMES_PER_PAGE, SchemaGroups } from './schema-groups.js'

/** What is compared with what. An empty `template` stands for that of each database's sign-up. */
interface Selection {
  readonly app: string
  readonly search: string
  readonly template: string
  readonly copies: boolean
}

/** Which databases lack a migration? */
export const MigrationsPage = ({ query }: { readonly query: URLSearchParams }): JSX.Element => {
  const { operator } = useSession().who
  return (
    <Page title="Migrations">
      <WithFirstApp>
        {(firstApp) => {
          const selection = {
            app: (operator && query.get('app')) || firstApp,
            search: query.get('search') ?? '',
            template: query.get('template') ?? '',
            copies: query.has('copies'),
          }
          return (
            <>
              <SelectionForm of={selection} />
              <Comparison key={JSON.stringify(selection)} of={selection} />
            </>
          )
        }}
      </WithFirstApp>
    </Page>
  )
}

const SelectionForm = ({ of }: { readonly of: Selection }): JSX.Element => {
  const { operator } = useSession().who
  const [typed, setTyped] = useState(of)
  // The address also changes with the browser's buttons.
  useEffect(() => setTyped(of), [JSON.stringify(of)])
  const apply = ({ app, search, template, copies }: Selection): void =>
    location.assign(
      hrefOf('migrations', {
        app: operator ? app.trim() : '',
        search,
        template: template.trim(),
        copies: copies ? 1 : '',
      }),
    )
  const field = (name: 'app' | 'search' | 'template', label: string, placeholder = ''): JSX.Element => (
    <TextField
      label={label}
      placeholder={placeholder}
      value={typed[name]}
      onChange={(text) => setTyped({ ...typed, [name]: text })}
    />
  )
  return (
    <Form class="toolbar selection" aria-label="Selection" onSubmit={() => apply(typed)}>
      {operator && field('app', 'App')}
      {field('search', 'Databases', 'all, or tenant-* or plan=pro')}
      {field('template', 'Template', 'that of each sign-up')}
      <button type="submit">Compare</button>
      <Checkbox
        label="Also branches and restored copies"
        value={of.copies}
        onChange={(copies) => apply({ ...typed, copies })}
      />
    </Form>
  )
}

const Comparison = ({ of: { app, search, template, copies } }: { readonly of: Selection }): JSX.Element => {
  // A group may have 100,000 names. The poll fetches only those that the user has paged to.
  const [limit, setLimit] = useState(2 * NAMES_PER_PAGE)
  const resource = useResource(
    (session, signal) =>
      session.client(checkAppName(app)).databases.behind({
        ...filtersIn(search),
        ...(template !== '' && { template: checkDatabaseName(template) }),
        ...(limit <= LIMITS.databasesPerPage && { limit }),
        copies,
        signal,
      }),
    [limit],
    LIVE_MS,
  )
  const onPage = (page: number): void => setLimit(Math.max(limit, (page + 1) * NAMES_PER_PAGE))
  return (
    <Loaded resource={resource}>
      {(result) => (
        <>
          <Summary of={result} />
          <SchemaGroups app={app} groups={result.groups} onPage={onPage} />
        </>
      )}
    </Loaded>
  )
}

const Summary = ({ of }: { readonly of: BehindResult }): JSX.Element => {
  const { upToDate, behind, different, ahead, unknown, withoutTemplate } = of.counts
  const { templates, migratedLastMinute } = of
  const total = upToDate + behind + different + ahead + unknown
  if (total === 0) {
    return (
      <div class="card">
        {withoutTemplate === 0 ? (
          <Empty title="No database matches">Change the selection.</Empty>
        ) : (
          <Empty title="No selected database has a template">
            Under Template, name another database to compare them with.
          </Empty>
        )}
      </div>
    )
  }
  const model = templates.length === 1 ? templates[0] : formatCount(templates.length, 'template')
  return (
    <Card title={`${formatCount(total, 'database')} compared with ${model}`}>
      <Stats
        of={{
          'Up to date': formatNumber(upToDate),
          Behind: formatNumber(behind),
          Different: formatNumber(different),
          Ahead: formatNumber(ahead),
          Unknown: formatNumber(unknown),
          'Without a template': formatNumber(withoutTemplate),
        }}
      />
      {upToDate === total && <Notice tone="good">Each has the migrations and the schema of its template.</Notice>}
      {behind + different > 0 && migratedLastMinute > 0 && (
        <div class="progress">
          <span>
            {formatCount(migratedLastMinute, 'database')} migrated in the last minute. Up to date:{' '}
            {formatNumber(upToDate)} of {formatNumber(total)}.
          </span>
          <progress aria-label="Progress" max={total} value={upToDate} />
        </div>
      )}
      {behind > 0 && migratedLastMinute === 0 && (
        <p class="dim">
          No database was brought up to date in the last minute. <code>dbcluster migrate</code> applies what is missing.
        </p>
      )}
    </Card>
  )
}
