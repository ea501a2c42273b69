import type { DatabaseStatus, JobStatus } from '@dbcluster/client'
import type { ComponentChildren, JSX } from 'preact'
import { formatAge, formatBytes, formatTime, UNKNOWN } from '../format.js'
import { Icon, type IconName } from './icons.js'

export type Tone = Extract<IconName, 'good' | 'warning' | 'critical' | 'asleep' | 'awake' | 'waiting' | 'remove'>

/** A state, as an icon and a word. */
export const Badge = ({
  tone,
  children,
}: {
  readonly tone: Tone
  readonly children: ComponentChildren
}): JSX.Element => (
  <span class={`badge ${tone}`}>
    <Icon name={tone} />
    {children}
  </span>
)

const STATUSES: Readonly<Record<DatabaseStatus, readonly [Tone, string]>> = {
  active: ['awake', 'Awake'],
  hibernating: ['asleep', 'Asleep'],
  waking: ['waiting', 'Waking'],
  creating: ['waiting', 'Creating'],
  unavailable: ['critical', 'Unavailable'],
}

/** The status of a database, and a warning if it lacks replicas. */
export const DatabaseBadges = ({
  of,
}: {
  readonly of: { readonly status: DatabaseStatus; readonly replicasUp: number; readonly replicationFactor: number }
}): JSX.Element => {
  const [tone, word] = STATUSES[of.status]
  return (
    <span class="badges">
      <Badge tone={tone}>{word}</Badge>
      {of.replicasUp < of.replicationFactor && tone !== 'waiting' && (
        <Badge tone="warning">
          {of.replicasUp} of {of.replicationFactor} replicas
        </Badge>
      )}
    </span>
  )
}

/** A row of large figures. */
export const Stats = ({ of }: { readonly of: Readonly<Record<string, string>> }): JSX.Element => (
  <dl class="stats">
    {Object.entries(of).map(([label, value]) => (
      <div key={label}>
        <dt>{label}</dt>
        <dd>{value}</dd>
      </div>
    ))}
  </dl>
)

/** A bar beside a figure. The figure says the same, so screen readers skip the bar. */
export const Bar = ({ share, warns = false }: { readonly share: number; readonly warns?: boolean }): JSX.Element => {
  const tone = !warns || share < 0.75 ? '' : share < 0.9 ? 'warning' : 'critical'
  return (
    <span class={`bar ${tone}`} aria-hidden="true">
      <span style={{ width: `${Math.min(100, 100 * share || 0)}%` }} />
    </span>
  )
}

/** How long ago something was, with the exact time on hover. */
export const Age = ({ time }: { readonly time: string | null }): JSX.Element =>
  time === null ? (
    <span class="dim">{UNKNOWN}</span>
  ) : (
    <time dateTime={time} title={formatTime(time)}>
      {formatAge(time)}
    </time>
  )

const PHASES: Readonly<Record<JobStatus['phase'], string>> = {
  copying: 'Copying the database',
  writing: 'Writing the file',
  ready: 'Downloading',
  receiving: 'Uploading',
  loading: 'Loading the rows',
  checking: 'Checking',
  storing: 'Storing the backup',
  fetching: 'Fetching the backup',
  replicating: 'Copying to the replicas',
  erasing: 'Erasing',
  done: 'Done',
}

/** How far an import, an export, a backup or a restore is. */
export const Progress = ({
  of,
}: {
  readonly of: Pick<JobStatus, 'phase' | 'bytes' | 'progress'> | undefined
}): JSX.Element => (
  <div class="progress">
    <span role="status">
      {of === undefined ? 'Starting' : PHASES[of.phase]}…{of?.bytes ? ` ${formatBytes(of.bytes)}` : ''}
    </span>
    {of?.progress === undefined ? (
      <progress key="unknown" aria-label="Progress" />
    ) : (
      <progress aria-label="Progress" value={of.progress} />
    )}
  </div>
)
