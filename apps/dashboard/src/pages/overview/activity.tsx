import type { ActivityPeriod, ActivityPoint } from '@dbcluster/client'
import type { JSX } from 'preact'
import { useMemo } from 'preact/hooks'
import { formatMs, formatNumber } from '../../format.js'
import { useResource } from '../../hooks.js'
import { hrefOf } from '../../routes.js'
import { Segments } from '../../ui/fields.js'
import { Card, Loaded } from '../../ui/page.js'
import { Chart, type ChartKind } from './chart.js'

const EVERY_MS = 5_000

/** A step that has only begun would give a wild rate. */
const RATE_FROM_SECONDS = 5

const rateOf = (count: number, { seconds }: ActivityPoint): number | null =>
  seconds < RATE_FROM_SECONDS ? null : count / seconds

/** A point has the peak of its step, so the last one can be above the present count. */
const AWAKE: ChartKind = {
  title: 'Awake databases',
  format: formatNumber,
  isCount: true,
  series: [{ name: 'peak', valueAt: (point) => (point.seconds > 0 ? point.awake : null) }],
}

const CHARTS: readonly ChartKind[] = [
  {
    title: 'Requests',
    format: (value) => `${formatNumber(value)}/s`,
    series: [{ valueAt: (point) => rateOf(point.requests, point) }],
  },
  {
    title: 'Errors',
    format: (value) => `${formatNumber(value)}/s`,
    series: [{ valueAt: (point) => rateOf(point.errors, point), colour: 'critical' }],
  },
  {
    title: 'Latency',
    format: formatMs,
    series: [
      { name: 'median', valueAt: (point) => point.p50Ms },
      { name: 'p99', valueAt: (point) => point.p99Ms, isDashed: true },
    ],
  },
  AWAKE,
  { title: 'Time to wake', format: formatMs, series: [{ valueAt: (point) => point.wakeMs }] },
]

const POINTS_MIN = 6

/** A network that has just started would otherwise fill only the edge of each chart. */
const sinceStart = (points: readonly ActivityPoint[]): readonly ActivityPoint[] => {
  const first = points.findIndex(({ seconds }) => seconds > 0)
  return points.slice(Math.max(0, Math.min(first, points.length - POINTS_MIN)))
}

const PERIODS = [
  ['hour', 'Hour'],
  ['day', 'Day'],
] as const

interface ActivityProps {
  readonly period: ActivityPeriod
  /** The count of awake databases in the page's headline. Their chart ends with it, so the two cannot differ. */
  readonly awake: number
}

/** Charts of the last hour or day. */
export const Activity = ({ period, awake }: ActivityProps): JSX.Element => {
  const resource = useResource(
    (session, signal) => session.client().network.activity(period, { signal }),
    [period],
    EVERY_MS,
  )
  const points = useMemo(() => sinceStart(resource.value?.points ?? []), [resource.value])
  const choose = (chosen: ActivityPeriod): void =>
    location.replace(hrefOf('', { period: chosen === 'day' ? chosen : undefined }))
  return (
    <Card title="Activity" actions={<Segments label="Period" value={period} options={PERIODS} onChange={choose} />}>
      <Loaded resource={resource.value === undefined ? resource : { ...resource, error: undefined }}>
        {() => (
          <div class="charts">
            {CHARTS.map((kind) => (
              <Chart key={kind.title} kind={kind} points={points} present={kind === AWAKE ? awake : undefined} />
            ))}
          </div>
        )}
      </Loaded>
    </Card>
  )
}
