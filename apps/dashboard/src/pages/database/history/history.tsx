import { type HistoryGap, type HistoryPage, isDbClusterError } from '@dbcluster/client'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { formatCount, formatTime } from '../../../format.js'
import { useResource } from '../../../hooks.js'
import { type DatabaseRef, databaseHref, type Query } from '../../../routes.js'
import { useSession } from '../../../session.js'
import { Checkbox, SearchField } from '../../../ui/fields.js'
import { Icon } from '../../../ui/icons.js'
import { Empty, Loaded, Notice } from '../../../ui/page.js'
import { BranchDialog } from '../branches.js'
import { open } from '../open.js'
import { RestoreDialog } from '../restore.js'
import { WithKeyNames } from './callers.js'
import { type Range, RangeForm, rangeIn } from './filters.js'
import { RestoreToTime } from './restore-to-time.js'
import { readPages, type Step, timelineOf } from './steps.js'
import { Writes } from './writes.js'

const PAGE_SIZE = 50

interface HistoryProps {
  readonly of: DatabaseRef
  readonly exists: boolean
  readonly query: URLSearchParams
}

/** The writes of a database, also of a deleted one, and the ways back to the state before each. */
export const History = ({ of, exists, query }: HistoryProps): JSX.Element => {
  const { who, isAdmin } = useSession()
  // Not in the address: a link must not put personal data on the screen of the person who opens it.
  const [values, setValues] = useState(false)
  const [round, setRound] = useState(0)
  if (!isAdmin) {
    return (
      <div class="card">
        <Empty title="The history needs an admin key">
          {`It has the values of all writes, also of deleted rows. Your credential has the scope \`${who.scope}\`: sign in with one that has \`admin\`.`}
        </Empty>
      </div>
    )
  }
  const search = query.get('search') ?? ''
  const range = rangeIn(query)
  const hrefWith = (changes: Query): string => databaseHref(of, 'history', { ...Object.fromEntries(query), ...changes })
  return (
    <WithKeyNames app={of.app} round={round}>
      <div class="toolbar">
        <SearchField
          label="Search the statements"
          placeholder="Search, such as DELETE"
          value={search}
          onChange={(text) => location.replace(hrefWith({ search: text }))}
        />
        <div class="actions">
          <Checkbox label="Show values" value={values} onChange={setValues} />
          <button type="button" onClick={() => setRound(round + 1)}>
            Refresh
          </button>
          <RestoreToTime of={of} exists={exists} />
        </div>
      </div>
      <RangeForm range={range} onChange={(changes) => location.assign(hrefWith(changes))} />
      <Pages
        key={JSON.stringify([round, search, range])}
        of={of}
        exists={exists}
        range={range}
        match={search.trim()}
        values={values}
      />
    </WithKeyNames>
  )
}

interface PagesProps extends Omit<HistoryProps, 'query'> {
  readonly match: string
  readonly range: Range
  readonly values: boolean
}

/** It does not poll: each request reads the store, and a write must not move while the user aims at its button. */
const Pages = ({ of, exists, match, range, values }: PagesProps): JSX.Element => {
  // The cursors that led to this page. Going back drops the last one.
  const [cursors, setCursors] = useState<readonly string[]>([])
  const [chosen, setChosen] = useState<{ readonly step: Step; readonly to: 'restore' | 'branch' } | undefined>(
    undefined,
  )
  const cursor = cursors.at(-1)
  const resource = useResource(
    async (session, signal) => {
      const database = await open(session, of)
      return readPages(
        (page) => database.history({ ...page, ...range, match: match || undefined, values, signal }),
        cursor,
        PAGE_SIZE,
      )
    },
    [of, match, values, cursor],
  )
  const { error, isLoading } = resource
  if (isDbClusterError(error) && error.code === 'BACKUPS_OFF') {
    return (
      <div class="card">
        <Empty title="The nodes keep no history">
          It is kept in the backup store. Set `backup.directory` or `backup.s3_bucket` in the configuration of every
          node, and leave `backup.history_days` above 0.
        </Empty>
      </div>
    )
  }
  const turnTo = (next: readonly string[]): void => {
    setCursors(next)
    scrollTo(0, 0)
  }
  const close = (): void => setChosen(undefined)
  const before = chosen && { before: chosen.step.position }
  const summary = chosen && <StepSummary of={of} step={chosen.step} values={values} />
  return (
    <>
      <Loaded resource={resource}>
        {(page) => (
          <div class="card flush" aria-busy={isLoading}>
            <Timeline page={page} onChoose={(step, to) => setChosen({ step, to })} />
            {page.entries.length === 0 && (
              <NoWrites page={page} match={match} range={range} values={values} isFirst={!cursor} />
            )}
            <div class="pager">
              <span>{formatCount(page.entries.length, 'write')}</span>
              <div class="actions">
                <button
                  type="button"
                  disabled={cursor === undefined || isLoading}
                  onClick={() => turnTo(cursors.slice(0, -1))}
                >
                  Newer
                </button>
                <button
                  type="button"
                  disabled={page.cursor === null || isLoading}
                  onClick={() => page.cursor !== null && turnTo([...cursors, page.cursor])}
                >
                  Older
                </button>
              </div>
            </div>
          </div>
        )}
      </Loaded>
      {before && chosen.to === 'restore' && (
        <RestoreDialog
          of={of}
          exists={exists}
          title="Restore to just before a write"
          state={`just before ${before.before}`}
          moment={before}
          onClose={close}
        >
          {summary}
        </RestoreDialog>
      )}
      {before && chosen.to === 'branch' && (
        <BranchDialog of={of} before={before.before} onClose={close}>
          {summary}
        </BranchDialog>
      )}
    </>
  )
}

const NoWrites = (
  props: Pick<PagesProps, 'match' | 'range' | 'values'> & { readonly page: HistoryPage; readonly isFirst: boolean },
): JSX.Element => {
  if (props.page.cursor !== null)
    return <Empty title="Nothing found so far">The history goes further back: choose Older.</Empty>
  if (!props.isFirst) return <Empty title="No older writes" />
  if (Object.values(props.range).some((value) => value !== undefined))
    return <Empty title="No write matches">Change the filter or the search.</Empty>
  if (props.match === '')
    return <Empty title="No writes yet">Each write appears here, with its caller and its outcome.</Empty>
  return (
    <Empty title="No write matches">
      {props.values ? 'Change the search. It does not find arguments.' : 'To search literals too, choose Show values.'}
    </Empty>
  )
}

interface TimelineProps {
  readonly page: HistoryPage
  readonly onChoose: (step: Step, to: 'restore' | 'branch') => void
}

const Timeline = ({ page, onChoose }: TimelineProps): JSX.Element => {
  const mayCreate = useSession().who.mayCreate
  return (
    <ol class="timeline" aria-label="Writes, the newest first">
      {timelineOf(page).map((item) =>
        'from' in item ? (
          <Gap key={item.from} gap={item} />
        ) : (
          <li key={item.position}>
            <div class="when">
              <time dateTime={item.time} title={item.time}>
                {formatTime(item.time)}
              </time>
              <small>{item.position}</small>
            </div>
            <Writes writes={item.writes} />
            <div class="actions">
              <button
                type="button"
                class="quiet"
                aria-label={`Restore to just before this: ${item.position}`}
                onClick={() => onChoose(item, 'restore')}
              >
                <Icon name="undo" />
                Restore to just before this
              </button>
              {mayCreate && (
                <button
                  type="button"
                  class="quiet"
                  aria-label={`Branch from just before ${item.position}`}
                  onClick={() => onChoose(item, 'branch')}
                >
                  <Icon name="branch" />
                  Branch
                </button>
              )}
            </div>
          </li>
        ),
      )}
    </ol>
  )
}

const Gap = ({ gap: { from, to } }: { readonly gap: HistoryGap }): JSX.Element => (
  <li class="gap">
    <Notice tone="warning">
      <strong>A gap.</strong> The store lacks the writes{' '}
      {to === null
        ? `since ${formatTime(from)}. The history goes on with the next image; until then, no later state can be restored.`
        : `from ${formatTime(from)} to ${formatTime(to)}. The time between cannot be restored.`}
    </Notice>
  </li>
)

/** The writes of a position. It reads them again without the search, which may have hidden some. */
const StepSummary = ({
  of,
  step,
  values,
}: Pick<PagesProps, 'of' | 'values'> & { readonly step: Step }): JSX.Element => {
  const { position, time } = step
  const resource = useResource(
    async (session, signal) => {
      const database = await open(session, of)
      const request = { since: time, until: time, values, signal }
      const { entries } = await readPages((page) => database.history({ ...page, ...request }), undefined, 1_000)
      const writes = entries.filter((entry) => entry.position === position).toReversed()
      return writes.length < step.writes.length ? step.writes : writes
    },
    [of, position],
  )
  return (
    <Loaded resource={{ ...resource, value: resource.value ?? step.writes }}>
      {(writes) => (
        <>
          <div class="snippet" aria-busy={resource.isLoading}>
            <Writes writes={writes} />
          </div>
          {writes.length > 1 && (
            <Notice tone="warning">
              {formatCount(writes.length, 'write')} share this position, because they were committed together. All of
              them are left out.
            </Notice>
          )}
        </>
      )}
    </Loaded>
  )
}
