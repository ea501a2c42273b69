import type { BehindResult } from '@dbcluster/client'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { formatCount, formatNumber } from '../../format.js'
import { Badge, type Tone } from '../../ui/figures.js'
import { Pager, Table } from '../../ui/table.js'
import { CompareDialog } from '../database/schema-diff.js'
import { DatabaseLink } from '../names.js'

/** The number of databases that a group shows at a time. */
export const NAMES_PER_PAGE = 10
const GROUPS_SHOWN = 10
/** The nodes name at most this many migrations of a group. */
const MISSING_MAX = 100

type Group = BehindResult['groups'][number]

const STATES: Readonly<Record<Group['state'], readonly [Tone, word: string, beforeTemplate: string]>> = {
  behind: ['warning', 'Behind', 'Missing migrations of'],
  different: ['warning', 'Different', 'The same migrations, but another schema than'],
  ahead: ['good', 'Ahead', 'More migrations than'],
  unknown: ['waiting', 'Unknown', 'No node has read both schemas yet, to compare with'],
}

interface GroupsProps {
  readonly app: string
  readonly groups: readonly Group[]
  /** A group needs the names of this page. */
  readonly onPage: (page: number) => void
}

/** The databases that are not up to date, grouped by how they differ from their template. */
export const SchemaGroups = ({ app, groups, onPage }: GroupsProps): JSX.Element => {
  const [count, setCount] = useState(GROUPS_SHOWN)
  // The dialog is not in its row, because a running migration removes rows.
  const [compared, setCompared] = useState<Record<'database' | 'template', string> | undefined>(undefined)
  const shown = groups.slice(0, count)
  // The order changes with the sizes, and a group must keep its page. Two groups may lack the same migrations.
  const kinds = shown.map(({ state, template, missing }) => JSON.stringify([state, template, missing]))
  const keys = kinds.map((kind, at) => (kinds.indexOf(kind) === at ? kind : `${kind} ${at}`))
  return (
    <>
      {shown.map((group, at) => (
        <GroupCard
          key={keys[at]}
          app={app}
          group={group}
          onPage={onPage}
          onCompare={(database) => setCompared({ database, template: group.template })}
        />
      ))}
      {groups.length > count && (
        <button type="button" onClick={() => setCount(count + GROUPS_SHOWN)}>
          Show more groups ({formatNumber(groups.length - count)} left)
        </button>
      )}
      {compared && (
        <CompareDialog
          branch={{ app, database: compared.database }}
          from={compared.template}
          onClose={() => setCompared(undefined)}
        />
      )}
    </>
  )
}

interface GroupProps extends Omit<GroupsProps, 'groups'> {
  readonly group: Group
  readonly onCompare: (database: string) => void
}

const GroupCard = ({ app, group, onPage, onCompare }: GroupProps): JSX.Element => {
  const { state, template, missing, count, databases } = group
  const [tone, word, beforeTemplate] = STATES[state]
  const [wanted, setWanted] = useState(1)
  const page = Math.min(wanted, Math.ceil(databases.length / NAMES_PER_PAGE))
  const rows = databases.slice((page - 1) * NAMES_PER_PAGE, page * NAMES_PER_PAGE)
  const turnTo = (next: number): void => {
    setWanted(next)
    onPage(next)
  }
  const compare = (database: string): JSX.Element => (
    <button
      type="button"
      class="quiet"
      aria-label={`Compare schema of ${database}`}
      onClick={() => onCompare(database)}
    >
      Compare schema
    </button>
  )
  return (
    <section class="card flush data group">
      <div>
        <h2>
          {formatCount(count, 'database')} <Badge tone={tone}>{word}</Badge>
        </h2>
        <p class="dim">
          {beforeTemplate} <DatabaseLink to={{ app, database: template }} />
        </p>
        {state === 'behind' && (
          <ul aria-label="Missing migrations">
            {missing?.map((name) => (
              <li key={name}>
                <code>{name}</code>
              </li>
            )) ?? <li>Their names cannot be read now.</li>}
            {missing?.length === MISSING_MAX && <li>These are the first {MISSING_MAX}.</li>}
          </ul>
        )}
      </div>
      <Table
        label={`Databases: ${word}`}
        rows={rows}
        keyOf={(database) => database}
        columns={[
          { label: 'Name', kind: 'grow', cell: (database) => <DatabaseLink to={{ app, database }} /> },
          { label: 'Actions', kind: 'bare number last', cell: compare },
        ]}
      />
      {count > NAMES_PER_PAGE && (
        <Pager page={page} size={NAMES_PER_PAGE} count={rows.length} total={count} onPage={turnTo} />
      )}
    </section>
  )
}
