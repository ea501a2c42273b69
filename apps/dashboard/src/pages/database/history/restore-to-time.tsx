import { type HistoryPage, isDbClusterError, type RestorePreview } from '@dbcluster/client'
import type { JSX } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import { asSentence, formatCount, formatTime } from '../../../format.js'
import { useResource } from '../../../hooks.js'
import type { DatabaseRef } from '../../../routes.js'
import type { Session } from '../../../session.js'
import { TextField } from '../../../ui/fields.js'
import { Icon } from '../../../ui/icons.js'
import { Failure, Notice } from '../../../ui/page.js'
import { open } from '../open.js'
import { RestoreDialog } from '../restore.js'
import { readPages } from './steps.js'
import { readTypedTime, toTypedTime } from './times.js'
import { Writes } from './writes.js'

/** Each preview reads the backup store, so it waits for a pause in the typing. */
const TYPING_MS = 500
/** The preview counts about this many later writes. */
const COUNTED_MAX = 500

interface RestoreToTimeProps {
  readonly of: DatabaseRef
  readonly exists: boolean
}

/** A button that opens the restore to a typed time. */
export const RestoreToTime = (props: RestoreToTimeProps): JSX.Element => {
  const [isOpen, setOpen] = useState(false)
  return (
    <>
      <button type="button" onClick={() => setOpen(true)}>
        <Icon name="undo" />
        Restore to a time
      </button>
      {isOpen && <TimeDialog {...props} onClose={() => setOpen(false)} />}
    </>
  )
}

interface Preview extends RestorePreview {
  /** What the restore must ask for to get this state, whatever is written meanwhile. */
  readonly at: string
  /** Absent if the nodes keep no history. */
  readonly writes?: { readonly kept: HistoryPage; readonly lost: HistoryPage } | undefined
}

const TimeDialog = ({ of, exists, onClose }: RestoreToTimeProps & { readonly onClose: () => void }): JSX.Element => {
  const [typed, setTyped] = useState('')
  const [settled, setSettled] = useState('')
  useEffect(() => {
    const timer = setTimeout(() => setSettled(typed), TYPING_MS)
    return () => clearTimeout(timer)
  }, [typed])
  const resource = useResource(
    async (session, signal) =>
      settled.trim() === '' ? undefined : readPreview(session, of, { typed: settled, signal }),
    [of, settled],
  )
  const isCurrent = typed === settled && !resource.isLoading
  const preview = isCurrent ? resource.value : undefined
  const { timeZone } = Intl.DateTimeFormat().resolvedOptions()
  return (
    <RestoreDialog
      of={of}
      exists={exists}
      title="Restore to a time"
      state={preview ? `of ${formatTime(preview.time)}` : 'of that time'}
      moment={preview && { at: preview.at }}
      onClose={onClose}
    >
      <TextField
        label="Time"
        placeholder={toTypedTime(Date.now())}
        hint={`In the zone ${timeZone}, unless it ends with Z or +01:00. 15m means 15 minutes ago.`}
        value={typed}
        onChange={setTyped}
      />
      <div class="preview" aria-live="polite" aria-busy={!isCurrent}>
        {isCurrent && <Failure error={resource.error} />}
        {preview && <Outcome of={preview} />}
        {!isCurrent && typed !== '' && <p class="dim">Looking for that state…</p>}
      </div>
    </RestoreDialog>
  )
}

const readPreview = async (
  session: Session,
  of: DatabaseRef,
  { typed, signal }: { readonly typed: string; readonly signal: AbortSignal },
): Promise<Preview> => {
  const wanted = readTypedTime(typed, await session.nowMs())
  const preview = await session.client(of.app).backups.preview(of.database, { at: wanted, signal })
  const database = await open(session, of)
  const read = (range: { readonly since?: Date; readonly until?: string }, limit: number): Promise<HistoryPage> =>
    readPages((page) => database.history({ ...page, ...range, signal }), undefined, limit)
  const since = new Date(Date.parse(preview.time) + 1)
  const writes = await Promise.all([read({ until: preview.time }, 1), read({ since }, COUNTED_MAX)]).then(
    ([kept, lost]) => ({ kept, lost }),
    (error: unknown) => (isDbClusterError(error) && error.code === 'BACKUPS_OFF' ? undefined : Promise.reject(error)),
  )
  // The last moment of an ended generation may also be the first of the next one.
  return { ...preview, at: preview.hasEnded ? wanted : preview.time, writes }
}

const Outcome = ({ of: { time, notes, isPresent, writes } }: { readonly of: Preview }): JSX.Element => {
  const [last] = writes?.kept.entries ?? []
  const lost = writes?.lost.entries.filter(({ outcome }) => outcome === 'applied' || outcome === 'unknown') ?? []
  const rows = lost.reduce((sum, write) => sum + (write.rows ?? 0), 0)
  const isPartial = writes !== undefined && (writes.lost.cursor !== null || writes.lost.gaps.length > 0)
  return (
    <>
      <Notice tone={notes.length > 0 || isPresent ? 'warning' : 'good'}>
        <strong>You get the state of {formatTime(time)}</strong> <small>{time}</small>
        {isPresent && <p>That is the present state: no write has followed.</p>}
        {notes.map((note) => (
          <p key={note}>{asSentence(note)}</p>
        ))}
      </Notice>
      {last && (
        <section>
          <h3>The last write before it, at {formatTime(last.time)}</h3>
          <Writes writes={[last]} />
        </section>
      )}
      {lost.length > 0 && (
        <section>
          <h3>
            Left out: {isPartial && 'at least '}
            {formatCount(lost.length, 'write')} of {formatCount(rows, 'row')}
            {lost.length > 1 && ', the largest first'}
          </h3>
          <Writes key={time} writes={lost.toSorted((a, b) => (b.rows ?? 0) - (a.rows ?? 0))} shown={3} />
        </section>
      )}
    </>
  )
}
