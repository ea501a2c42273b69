import type { JobInfo } from '@dbcluster/client'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { asSentence, formatCount } from '../format.js'
import { useResource } from '../hooks.js'
import { useSession } from '../session.js'
import { FormDialog } from '../ui/dialog.js'
import { Age, Badge } from '../ui/figures.js'
import { Empty, Loaded, Page } from '../ui/page.js'
import { Table } from '../ui/table.js'
import { toast } from '../ui/toasts.js'
import { DatabaseLink } from './names.js'

const POLL_MS = 3_000

const KIND_NAMES: Readonly<Record<JobInfo['kind'], string>> = {
  create: 'Creation',
  export: 'Export',
  import: 'Import',
  backup: 'Backup',
  checkBackups: 'Check of backups',
  restore: 'Restore',
  branch: 'Branch',
  promote: 'Promotion',
  purgeHistory: 'Purge of the history',
  erase: 'Erasure',
}

/** Which long work runs, and how did the last jobs end? */
export const JobsPage = (): JSX.Element => {
  const resource = useResource((session) => session.call<'jobs'>({ op: 'jobs' }), [], POLL_MS)
  const [cancelled, setCancelled] = useState<JobInfo | undefined>(undefined)
  const close = (): void => {
    setCancelled(undefined)
    resource.reload()
  }
  const cancel = (job: JobInfo): JSX.Element | false =>
    job.state === 'running' && (
      <button type="button" aria-label={`Stop the job of ${job.database}`} onClick={() => setCancelled(job)}>
        Stop
      </button>
    )
  return (
    <Page title="Jobs">
      <Loaded resource={resource}>
        {({ jobs, unreachable }) => (
          <>
            <div class="card flush">
              {jobs.length === 0 ? (
                <Empty title="No jobs in the last day">Imports, exports, restores and branches appear here.</Empty>
              ) : (
                <Table
                  label="Jobs"
                  rows={jobs}
                  keyOf={({ app, status }) => `${app}/${status.transfer}`}
                  columns={[
                    { label: 'Database', cell: (job) => <DatabaseLink to={job} /> },
                    { label: 'State', cell: (job) => <State of={job} /> },
                    { label: 'Job', cell: ({ kind, source }) => `${KIND_NAMES[kind]}${source ? ` of ${source}` : ''}` },
                    { label: 'Reason', kind: 'grow wide', cell: ({ error }) => error && asSentence(error.message) },
                    { label: 'Started', kind: 'number wide', cell: ({ startedAt }) => <Age time={startedAt} /> },
                    { label: 'Actions', kind: 'bare number last', cell: cancel },
                  ]}
                />
              )}
            </div>
            <p class="dim">
              {unreachable.length > 0 &&
                `The jobs of ${formatCount(unreachable.length, 'unreachable node')} are missing. `}
              This list has the newest jobs. <code>dbcluster jobs --limit 1000</code> shows more.
            </p>
          </>
        )}
      </Loaded>
      {cancelled !== undefined && <CancelDialog job={cancelled} onClose={close} />}
    </Page>
  )
}

const State = ({ of: { state, status, error } }: { readonly of: JobInfo }): JSX.Element => {
  if (state === 'done') return <Badge tone="good">Done</Badge>
  if (error?.code === 'CANCELLED') return <Badge tone="remove">Cancelled</Badge>
  if (error?.code === 'OUTCOME_UNKNOWN') return <Badge tone="warning">Outcome unknown</Badge>
  if (state === 'failed') return <Badge tone="critical">Failed</Badge>
  const share = status.progress === undefined ? '' : ` ${Math.floor(100 * status.progress)} %`
  return <Badge tone="waiting">{`Running: ${status.phase}${share}`}</Badge>
}

const CancelDialog = ({ job, onClose }: { readonly job: JobInfo; readonly onClose: () => void }): JSX.Element => {
  const session = useSession()
  const cancel = async (): Promise<void> => {
    const { state } = await session.client(job.app).jobs.cancel(job.job)
    if (state === 'done') toast('The job was done before it could be stopped', 'warning')
    else toast('The job is stopped')
  }
  return (
    <FormDialog title={`Stop the job of ${job.database}`} verb="Stop" work={cancel} onClose={onClose}>
      <p>The database stays as it was, unless the job is too close to its end.</p>
    </FormDialog>
  )
}
