import type { KeyInfo } from '@dbcluster/client'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { formatTime } from '../format.js'
import { useResource } from '../hooks.js'
import { type DatabaseRef, hrefOf } from '../routes.js'
import { useSession } from '../session.js'
import { FormDialog } from '../ui/dialog.js'
import { SearchField } from '../ui/fields.js'
import { Age, Badge } from '../ui/figures.js'
import { Icon } from '../ui/icons.js'
import { Empty, Loaded, Page } from '../ui/page.js'
import { type Column, Pager, Table } from '../ui/table.js'
import { toast } from '../ui/toasts.js'
import { CreateKeyDialog } from './create-key.js'

const PAGE_SIZE = 50

const isExpired = ({ expiresAt }: KeyInfo): boolean => expiresAt !== null && Date.parse(expiresAt) <= Date.now()
const isOver = (key: KeyInfo): boolean => key.revoked || isExpired(key)

/** Keys that work come first, and among them the newest. */
const inOrder = (keys: readonly KeyInfo[]): readonly KeyInfo[] =>
  keys.toSorted((a, b) => Number(isOver(a)) - Number(isOver(b)) || (b.createdAt ?? '').localeCompare(a.createdAt ?? ''))

/** Each word must be in the name, the id, the app, the scope or the databases. A whole key is found by its id. */
const search = (keys: readonly KeyInfo[], text: string): readonly KeyInfo[] => {
  const words = text
    .toLowerCase()
    .split(/\s+/)
    .map((word) => /^dbc_([a-z\d]*)/.exec(word)?.[1] ?? word)
  return keys.filter(({ name, id, app, scope, database, databases }) => {
    const all = [name, id, app, scope, database, databases].join(' ').toLowerCase()
    return words.every((word) => all.includes(word))
  })
}

/** Who may do what? */
export const KeysPage = (): JSX.Element => (
  <Page title="Keys">
    <Keys />
  </Page>
)

/** All keys that the credential manages, or those that name one database. */
export const Keys = ({ of }: { readonly of?: DatabaseRef }): JSX.Element => {
  const { who } = useSession()
  const resource = useResource(
    async (session) => {
      const only = of && { app: of.app, opening: of.database }
      return inOrder((await session.call<'listKeys'>({ op: 'listKeys', ...only })).keys)
    },
    [of],
  )
  const [dialog, setDialog] = useState<'create' | KeyInfo | undefined>(undefined)
  const [page, setPage] = useState(1)
  // Not in the address: it may be a whole key.
  const [text, setText] = useState('')
  const onSearch = (typed: string): void => {
    setText(typed)
    setPage(1)
  }
  const close = (): void => {
    setDialog(undefined)
    resource.reload()
  }
  const revoke = (key: KeyInfo): JSX.Element | false =>
    !isOver(key) && (
      <button type="button" aria-label={`Revoke ${key.id}`} onClick={() => setDialog(key)}>
        Revoke
      </button>
    )
  const create = (
    <button type="button" class="primary" onClick={() => setDialog('create')}>
      <Icon name="add" />
      Create key
    </button>
  )
  return (
    <>
      <div class="toolbar">
        <SearchField label="Search the keys" placeholder="Name, id or database" value={text} onChange={onSearch} />
        {create}
      </div>
      <Loaded resource={resource}>
        {(all) => {
          const keys = search(all, text)
          const rows = keys.slice((page - 1) * PAGE_SIZE, page * PAGE_SIZE)
          return (
            <div class="card flush">
              {all.length === 0 ? (
                <Empty title={of ? `No key names ${of.database}` : 'No keys were created yet'}>
                  Give each application its own key, with only the rights that it needs.
                </Empty>
              ) : keys.length === 0 ? (
                <Empty title="No key matches">Change the search.</Empty>
              ) : (
                <>
                  <Table
                    label="API keys"
                    rows={rows}
                    keyOf={({ id }) => id}
                    columns={[
                      ID,
                      who.operator && of === undefined && APP,
                      ...COLUMNS,
                      { label: 'Actions', kind: 'bare number last', cell: revoke },
                    ]}
                  />
                  <Pager page={page} size={PAGE_SIZE} count={rows.length} total={keys.length} onPage={setPage} />
                </>
              )}
            </div>
          )
        }}
      </Loaded>
      <p class="dim">
        {of && (
          <>
            The{' '}
            <a class="link" href={hrefOf('keys')}>
              keys for all databases
            </a>{' '}
            of the app open it too.{' '}
          </>
        )}
        Keys in a node's configuration (<code>auth.api_keys</code>) and JWTs are not in this list.
      </p>
      {dialog === 'create' && <CreateKeyDialog of={of} onClose={close} />}
      {typeof dialog === 'object' && <RevokeDialog of={dialog} onClose={close} />}
    </>
  )
}

const ID: Column<KeyInfo> = {
  label: 'Key',
  kind: 'statement',
  cell: ({ id, name }) => (
    <>
      {name ? (
        <strong>
          <bdi>{name}</bdi>
        </strong>
      ) : (
        <span class="dim">No name</span>
      )}
      <small>
        <code>dbc_{id}_…</code>
      </small>
    </>
  ),
}
const APP: Column<KeyInfo> = { label: 'App', cell: ({ app }) => app }
const COLUMNS: readonly Column<KeyInfo>[] = [
  {
    label: 'Status',
    cell: (key) =>
      isOver(key) ? (
        <Badge tone="remove">{key.revoked ? 'Revoked' : 'Expired'}</Badge>
      ) : (
        <Badge tone="good">Active</Badge>
      ),
  },
  { label: 'Scope', cell: ({ scope }) => scope },
  {
    label: 'Databases',
    kind: 'grow cut',
    cell: ({ database, databases, mayCreate }) =>
      database === undefined
        ? `${databases === null ? 'all' : databases.join(', ') || 'none'}${mayCreate ? '' : '; creates none'}`
        : `${database}; ends with it`,
  },
  {
    label: 'Expires',
    cell: ({ expiresAt }) => (expiresAt === null ? <span class="dim">never</span> : formatTime(expiresAt)),
  },
  {
    label: 'Created',
    cell: ({ createdAt, createdBy }) => (
      <>
        <Age time={createdAt} />
        {createdBy && <small>by {createdBy}</small>}
      </>
    ),
  },
]

const RevokeDialog = ({
  of: { id, name },
  onClose,
}: {
  readonly of: KeyInfo
  readonly onClose: () => void
}): JSX.Element => {
  const session = useSession()
  const revoke = async (): Promise<void> => {
    await session.call<'revokeKey'>({ op: 'revokeKey', id })
    toast(`The key ${id} is revoked`)
    onClose()
  }
  return (
    <FormDialog title={`Revoke ${name ?? 'a key'}`} verb="Revoke" confirm={id} work={revoke} onClose={onClose}>
      <p>
        All nodes refuse the key from now on. This cannot be undone.
        {session.who.subject === `key:${id}` && ' You are signed in with this key.'}
      </p>
    </FormDialog>
  )
}
