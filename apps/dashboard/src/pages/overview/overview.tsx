import type { NetworkEvent, OverviewResult, Problem } from '@dbcluster/client'
import type { JSX } from 'preact'
import { asSentence, formatNumber } from '../../format.js'
import { LIVE_MS, useResource } from '../../hooks.js'
import { hrefOf } from '../../routes.js'
import { useSession } from '../../session.js'
import { Age } from '../../ui/figures.js'
import { Icon, type IconName } from '../../ui/icons.js'
import { Card, Empty, Loaded, Notice, Page, WithCode } from '../../ui/page.js'
import { DatabaseLink } from '../names.js'
import { Activity } from './activity.js'
import { ReplicaMapCard } from './replica-map.js'
import { ScrubCard } from './scrub.js'

const EVENTS_SHOWN = 12

/** Is everything well? */
export const OverviewPage = ({ query }: { readonly query: URLSearchParams }): JSX.Element => {
  const { who } = useSession()
  const overview = useResource((session, signal) => session.client().network.overview({ signal }), [], LIVE_MS)
  return (
    <Page title="Overview">
      <Loaded resource={overview}>
        {(value) => (
          <>
            {overview.error === undefined && <Verdict overview={value} />}
            {value.problems.map((problem) => (
              <ProblemNotice key={`${problem.condition} ${problem.node}`} problem={problem} />
            ))}
            {value.warnings?.map((warning) => (
              <Notice key={warning} tone="warning">
                <WithCode text={warning} />
              </Notice>
            ))}
            <ReplicaMapCard databases={value.databases.total} />
            <div class={who.databases === null ? 'columns' : undefined}>
              {who.databases === null && (
                <Activity period={query.get('period') === 'day' ? 'day' : 'hour'} awake={value.databases.awake} />
              )}
              <Events events={value.events.slice(0, EVENTS_SHOWN)} />
            </div>
            {value.scrub && <ScrubCard status={value.scrub} onChanged={overview.reload} />}
          </>
        )}
      </Loaded>
    </Page>
  )
}

const Verdict = ({
  overview: { summary, problems, nodes, databases, restoreTest },
}: {
  readonly overview: OverviewResult
}): JSX.Element => {
  const tone = problems[0]?.severity ?? 'good'
  const unhealthy = databases.degraded + databases.unavailable
  return (
    <div class={`verdict ${tone}`}>
      <Icon name={tone} />
      <div>
        <p>{asSentence(summary)}</p>
        <span class="dim">
          {nodes.up} of {nodes.total} {nodes.total === 1 ? 'node is' : 'nodes are'} up
          {unhealthy > 0 && (
            <>
              {' · '}
              <a href={hrefOf('databases', { filter: 'unhealthy' })}>{formatNumber(unhealthy)} unhealthy</a>
            </>
          )}
          {restoreTest !== undefined && (
            <>
              {` · the last test of a restore ${restoreTest.passed ? 'passed' : 'failed'} `}
              <Age time={restoreTest.at} />
            </>
          )}
        </span>
      </div>
    </div>
  )
}

const ProblemNotice = ({ problem }: { readonly problem: Problem }): JSX.Element => (
  <Notice tone={problem.severity}>
    <strong>
      <WithCode text={problem.summary} />
    </strong>{' '}
    <span class="dim">
      Began <Age time={problem.since} />.
    </span>
    <p>
      <WithCode text={problem.nextStep} />
    </p>
  </Notice>
)

const EVENT_ICONS: Readonly<Record<NetworkEvent['kind'], IconName>> = {
  created: 'add',
  deleted: 'remove',
  slept: 'asleep',
  woke: 'awake',
  replica_moved: 'move',
  node_joined: 'nodes',
  node_down: 'critical',
  node_up: 'good',
  node_draining: 'waiting',
  node_forgotten: 'remove',
}

const Events = ({ events }: { readonly events: readonly NetworkEvent[] }): JSX.Element => (
  <Card title="Recent events">
    {events.length === 0 ? (
      <Empty title="Nothing has happened yet">Databases that wake, sleep or move appear here.</Empty>
    ) : (
      <ol class="events">
        {events.map(({ at, kind, text, app, database }) => (
          <li key={`${at} ${app} ${database} ${text}`} class={kind}>
            <Icon name={EVENT_ICONS[kind] ?? 'waiting'} />
            <span>
              {app !== undefined && database !== undefined && <DatabaseLink to={{ app, database }} />} {text}
            </span>
            <Age time={at} />
          </li>
        ))}
      </ol>
    )}
  </Card>
)
