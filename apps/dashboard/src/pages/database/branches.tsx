import type { DatabaseSummary, Settings } from '@dbcluster/client'
import type { ComponentChildren, JSX } from 'preact'
import { useState } from 'preact/hooks'
import { formatBytes, formatTime, UNKNOWN } from '../../format.js'
import { useResource } from '../../hooks.js'
import { type DatabaseRef, databaseHref, pageIn } from '../../routes.js'
import { type Session, useSession } from '../../session.js'
import { type DatabaseDialogProps, FormDialog, type Work } from '../../ui/dialog.js'
import { Select, TextField } from '../../ui/fields.js'
import { Age, Badge, DatabaseBadges } from '../../ui/figures.js'
import { Icon } from '../../ui/icons.js'
import { firstLabels, LabelsField } from '../../ui/labels-field.js'
import { Empty, Loaded } from '../../ui/page.js'
import { Pager, Table } from '../../ui/table.js'
import { DatabaseLink } from '../names.js'
import { open } from './open.js'
import { PromoteDialog } from './promote.js'
import { toastReached } from './restore.js'
import { CompareButton } from './schema-diff.js'

/** The label that names the source of a branch. */
const SOURCE_LABEL = 'branch_of'
/** Each row takes a request for its settings. */
const PAGE_SIZE = 20
const POLL_MS = 10_000

/** The databases that were branched from this one. */
export const Branches = ({ of, query }: { readonly of: DatabaseRef; readonly query: URLSearchParams }): JSX.Element => {
  const { mayCreate, scope } = useSession().who
  const [promoted, setPromoted] = useState<DatabaseRef | undefined>(undefined)
  const [isCreating, setCreating] = useState(false)
  const page = pageIn(query)
  const resource = useResource(
    async (session, signal) => {
      const request = { labels: { [SOURCE_LABEL]: of.database }, limit: PAGE_SIZE, offset: (page - 1) * PAGE_SIZE }
      const { databases, total } = await session.client(of.app).databases.page(request, { signal })
      return { total, rows: await Promise.all(databases.map((one) => withExpiry(session, one, signal))) }
    },
    [of, page],
    POLL_MS,
  )
  const actionsOf = ({ app, database }: DatabaseRef): JSX.Element => (
    <div class="row-actions">
      <CompareButton branch={{ app, database }} from={of.database} />
      {scope === 'admin' && (
        <button type="button" aria-label={`Promote ${database}`} onClick={() => setPromoted({ app, database })}>
          Promote
        </button>
      )}
    </div>
  )
  return (
    <>
      <div class="toolbar">
        <p class="dim">A branch is a database of its own that begins with the content of this one.</p>
        {mayCreate && (
          <button type="button" class="primary" onClick={() => setCreating(true)}>
            <Icon name="branch" />
            Create branch
          </button>
        )}
      </div>
      <Loaded resource={resource}>
        {({ rows, total }) => (
          <div class="card flush">
            {total === 0 ? (
              <Empty title="No branches">
                {mayCreate
                  ? 'Create one for a test or a preview. The History tab makes one from the past.'
                  : 'Your credential sees none, and may not create databases.'}
              </Empty>
            ) : (
              <>
                <Table
                  label="Branches"
                  rows={rows}
                  keyOf={({ database }) => database}
                  columns={[
                    { label: 'Name', cell: (one) => <DatabaseLink to={one} /> },
                    { label: 'Status', kind: 'grow wide', cell: (one) => <DatabaseBadges of={one} /> },
                    { label: 'Expires', cell: ({ expires }) => expires },
                    { label: 'Data', kind: 'number wide', cell: ({ dataBytes }) => formatBytes(dataBytes) },
                    { label: 'Last query', kind: 'number wide', cell: ({ lastQuery }) => <Age time={lastQuery} /> },
                    { label: 'Actions', kind: 'bare number last', cell: (one) => actionsOf(one) },
                  ]}
                />
                <Pager
                  page={page}
                  size={PAGE_SIZE}
                  count={rows.length}
                  total={total}
                  onPage={(next) => location.assign(databaseHref(of, 'branches', { page: next }))}
                />
              </>
            )}
          </div>
        )}
      </Loaded>
      {promoted && <PromoteDialog branch={promoted} target={of} onClose={() => setPromoted(undefined)} />}
      {isCreating && <BranchDialog of={of} onClose={() => setCreating(false)} />}
    </>
  )
}

/** A branch may expire between the two requests. That must not fail the list. */
const withExpiry = async (session: Session, branch: DatabaseSummary, signal: AbortSignal) => {
  const expires = await (await open(session, branch)).settings({ signal }).then(
    ({ expiresAt }) => (expiresAt ? formatTime(expiresAt) : 'never'),
    () => UNKNOWN,
  )
  return { ...branch, expires }
}

/** The source of a branch, and when a database is deleted. */
export const BranchFacts = ({
  of,
  settings,
}: {
  readonly of: DatabaseRef
  readonly settings: Settings
}): JSX.Element => {
  const source = settings.labels[SOURCE_LABEL]
  // The filter leaves out the branches of an earlier database of that name.
  const { value: isOfPresent } = useResource(
    async (session, signal) => {
      if (source === undefined) return true
      const request = { labels: { [SOURCE_LABEL]: source }, match: [of.database] }
      return (await session.client(of.app).databases.page(request, { signal })).total > 0
    },
    [of, source],
  )
  return (
    <>
      {/* Users can set the label to any text. */}
      {isOfPresent === false && <span class="dim">Branch of an earlier, deleted {source}</span>}
      {isOfPresent && source !== undefined && /^[a-z\d][a-z\d_-]*$/.test(source) && (
        <>
          <span class="dim">
            Branch of <a href={databaseHref({ app: of.app, database: source }, 'branches')}>{source}</a>
          </span>
          <CompareButton branch={of} from={source} kind="link dim" />
        </>
      )}
      {settings.expiresAt && <Badge tone="waiting">Expires {formatTime(settings.expiresAt)}</Badge>}
    </>
  )
}

const LIFETIMES = [
  ['', 'Never'],
  ['1', 'After 1 hour'],
  ['24', 'After 1 day'],
  ['168', 'After 7 days'],
  ['720', 'After 30 days'],
] as const

interface BranchProps extends DatabaseDialogProps {
  /** A position of the history. @default the present state */
  readonly before?: string
  /** More about the position. */
  readonly children?: ComponentChildren
}

/** Creates a branch, and opens it. */
export const BranchDialog = ({ of, before, onClose, children }: BranchProps): JSX.Element => {
  const session = useSession()
  const [typed, setTyped] = useState(`${of.database}-branch`)
  const [labels, setLabels] = useState('')
  const [hours, setHours] = useState<string>('')
  const create: Work = async (_, onProgress) => {
    const name = typed.trim()
    const expiresAt = hours === '' ? undefined : new Date((await session.nowMs()) + Number(hours) * 3_600_000)
    const done = await (await open(session, of)).branch(name, {
      before,
      expiresAt,
      labels: firstLabels(labels),
      onProgress,
    })
    toastReached(`${name} is created`, done)
    location.assign(databaseHref({ ...of, database: name }))
  }
  return (
    <FormDialog title={`Create a branch of ${of.database}`} verb="Create" work={create} onClose={onClose} isJob>
      {children}
      <p>
        The branch begins with what {of.database} {before === undefined ? 'holds now' : `held just before ${before}`}. A
        write to one of them does not change the other.
      </p>
      <TextField label="Name of the branch" value={typed} onChange={setTyped} isRequired />
      <Select label="Delete it" options={LIFETIMES} value={hours} onChange={setHours} />
      {session.isAdmin && <LabelsField value={labels} onChange={setLabels} />}
    </FormDialog>
  )
}
