import type { StatementSort, StatementUsage } from '@dbcluster/client'
import { STATEMENT_SORTS } from '@dbcluster/protocol/client'
import type { JSX } from 'preact'
import { formatMs, formatNumber, formatTime } from '../../format.js'
import { LIVE_MS, useResource } from '../../hooks.js'
import { type DatabaseRef, databaseHref, type Query } from '../../routes.js'
import { CloseButton, Dialog } from '../../ui/dialog.js'
import { Snippet } from '../../ui/fields.js'
import { Badge, Bar } from '../../ui/figures.js'
import { Empty, Loaded, SilentNodes } from '../../ui/page.js'
import { type Column, Table } from '../../ui/table.js'
import { open } from './open.js'
import { Plan, rowsOfSteps } from './plan.js'

/** The top statements, by default those that SQLite has worked on the longest. */
export const Queries = ({ of, query }: { readonly of: DatabaseRef; readonly query: URLSearchParams }): JSX.Element => {
  const sort = STATEMENT_SORTS.find((name) => name === query.get('sort'))
  const usage = useResource(
    async (session, signal) => (await open(session, of)).usage({ sort, signal }),
    [of, sort],
    LIVE_MS,
  )
  const hrefWith = (changes: Query): string => databaseHref(of, 'queries', { sort, ...changes })
  const planned = query.get('plan')
  return (
    <Loaded resource={usage}>
      {({ statements, since, silentNodes }) => (
        <>
          <SilentNodes nodes={silentNodes} />
          <div class="card flush" aria-busy={usage.isLoading}>
            {statements.length === 0 ? (
              <Empty title="No statements yet">They appear here without their values, with count and time.</Empty>
            ) : (
              <Table
                label="Top queries"
                rows={statements}
                keyOf={({ fingerprint }) => fingerprint}
                columns={columnsFor(statements, sort ?? 'own', hrefWith)}
              />
            )}
          </div>
          <p class="dim">
            Since {formatTime(since)}. Own time is what SQLite has worked on a statement. Total time and p99 also have
            the waits for a wake, a lock, other nodes and the commit.
          </p>
          {planned !== null && (
            <PlanDialog
              statement={statements.find(({ fingerprint }) => fingerprint === planned)}
              onClose={() => location.replace(hrefWith({}))}
            />
          )}
        </>
      )}
    </Loaded>
  )
}

const columnsFor = (
  statements: readonly StatementUsage[],
  sort: StatementSort,
  hrefWith: (changes: Query) => string,
): readonly Column<StatementUsage>[] => {
  const allMs = statements.reduce((sum, statement) => sum + statement.ownMs, 0)
  const figure = (
    name: StatementSort,
    label: string,
    cell: Column<StatementUsage>['cell'],
  ): Column<StatementUsage> => ({
    label,
    kind: 'number',
    sortHref: hrefWith({ sort: name === 'own' ? undefined : name }),
    sorted: name === sort ? 'descending' : undefined,
    cell,
  })
  return [
    {
      label: 'Statement',
      kind: 'grow statement',
      cell: ({ fingerprint, fullScan, plan }) => (
        <>
          <code>{fingerprint}</code>
          <small>
            {Boolean(plan?.length) && <a href={hrefWith({ plan: fingerprint })}>Plan</a>}{' '}
            {fullScan && <Badge tone="warning">full scan</Badge>}
          </small>
        </>
      ),
    },
    figure('own', 'Own time', (statement) => (
      <div class="use">
        {formatMs(statement.ownMs)}
        <Bar share={statement.ownMs / allMs} />
      </div>
    )),
    figure('count', 'Count', ({ count }) => formatNumber(count)),
    figure('mean', 'Own, mean', (statement) => formatMs(statement.ownMs / statement.count)),
    figure('total', 'Total time', ({ totalMs }) => formatMs(totalMs)),
    figure('p99', 'p99', ({ p99Ms }) => formatMs(p99Ms)),
    figure('rows', 'Rows', ({ rows }) => formatNumber(rows)),
    figure('errors', 'Errors', ({ errors }) => (
      <span class={errors === 0 ? 'dim' : undefined}>{formatNumber(errors)}</span>
    )),
  ]
}

const PlanDialog = (props: {
  readonly statement: StatementUsage | undefined
  readonly onClose: () => void
}): JSX.Element => {
  const { statement, onClose } = props
  return (
    <Dialog title="Query plan" onClose={onClose}>
      {statement?.plan ? (
        <>
          <Snippet text={statement.fingerprint} />
          <Plan rows={rowsOfSteps(statement.plan)} />
          {statement.fullScan && (
            <p class="dim">
              A full scan reads the whole table. An index on the columns of its condition may avoid that.
            </p>
          )}
        </>
      ) : (
        <p>The nodes have no plan of this statement now, or it is no longer among the top ones.</p>
      )}
      <CloseButton onClose={onClose} />
    </Dialog>
  )
}
