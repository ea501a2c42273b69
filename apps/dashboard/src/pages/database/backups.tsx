import type { BackupInfo, TransferStatus } from '@dbcluster/client'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { formatBytes, formatCount, formatTime } from '../../format.js'
import { useAction, useResource } from '../../hooks.js'
import { type DatabaseRef, databaseHref } from '../../routes.js'
import { useSession } from '../../session.js'
import { FormDialog } from '../../ui/dialog.js'
import { Checkbox, TextField } from '../../ui/fields.js'
import { Age, Progress } from '../../ui/figures.js'
import { Card, Empty, Failure, Loaded } from '../../ui/page.js'
import { Table } from '../../ui/table.js'
import { toast } from '../../ui/toasts.js'

/** The backups of a database, also of a deleted one. */
export const Backups = ({ of, exists }: { readonly of: DatabaseRef; readonly exists: boolean }): JSX.Element => {
  const session = useSession()
  const backups = useResource((given, signal) => given.client(of.app).backups.of(of.database, { signal }), [of])
  const [chosen, setChosen] = useState<BackupInfo | undefined>(undefined)
  const [status, setStatus] = useState<TransferStatus | undefined>(undefined)
  const backingUp = useAction()
  const backUp = (): void =>
    backingUp.run(async (signal) => {
      setStatus(undefined)
      const { is_new } = await session.client(of.app).backups.create(of.database, { signal, onProgress: setStatus })
      toast(is_new === false ? 'The last backup already holds this state' : 'The backup is stored')
      backups.reload()
    })
  const button = exists && session.isAdmin && (
    <button type="button" class="primary" aria-busy={backingUp.isRunning} onClick={backUp}>
      Back up now
    </button>
  )
  const restore = (backup: BackupInfo): JSX.Element => (
    <button
      type="button"
      aria-label={`Restore the backup of ${formatTime(backup.taken_at)}`}
      onClick={() => setChosen(backup)}
    >
      Restore
    </button>
  )
  return (
    <Card title="Backups" actions={button}>
      {backingUp.isRunning && <Progress of={status} />}
      <Failure error={backingUp.error} />
      <Loaded resource={backups}>
        {(all) =>
          all.length === 0 ? (
            <Empty title="No backups yet">
              Nodes with a section `backup` in their configuration make them by themselves, while a database changes and
              when it falls asleep.
            </Empty>
          ) : (
            <Table
              label="Backups"
              rows={all.toReversed()}
              columns={[
                { label: 'Taken', cell: ({ taken_at }) => formatTime(taken_at) },
                { label: 'Age', kind: 'dim wide', cell: ({ taken_at }) => <Age time={taken_at} /> },
                { label: 'Note', kind: 'grow dim wide bare', cell: describe },
                { label: 'Size', kind: 'number', cell: ({ stored_bytes }) => formatBytes(stored_bytes) },
                { label: 'Actions', kind: 'bare number last', cell: restore },
              ]}
            />
          )
        }
      </Loaded>
      {chosen && <RestoreDialog of={of} exists={exists} backup={chosen} onClose={() => setChosen(undefined)} />}
    </Card>
  )
}

const describe = ({ quarantine, empty }: BackupInfo): string => {
  if (quarantine !== undefined) return 'kept by a node since the database was deleted or replaced'
  return empty ? 'it had no tables' : ''
}

interface RestoreProps {
  readonly of: DatabaseRef
  readonly exists: boolean
  readonly backup: BackupInfo
  readonly onClose: () => void
}

const RestoreDialog = ({ of, exists, backup, onClose }: RestoreProps): JSX.Element => {
  const session = useSession()
  const [typed, setTyped] = useState(exists ? `${of.database}-restored` : of.database)
  const [replace, setReplace] = useState(false)
  const [status, setStatus] = useState<TransferStatus | undefined>(undefined)
  const restore = async (): Promise<void> => {
    const as = replace ? of.database : typed.trim()
    setStatus(undefined)
    const options = { as, at: backup.taken_at, replace, onProgress: setStatus }
    const { tables = 0, rows = 0 } = await session.client(of.app).backups.restore(of.database, options)
    toast(`Restored ${formatCount(tables, 'table')} with ${formatCount(rows, 'row')}`)
    location.assign(databaseHref({ ...of, database: as }, 'rows'))
  }
  return (
    <FormDialog
      title="Restore a backup"
      verb="Restore"
      confirm={replace ? of.database : undefined}
      work={restore}
      onClose={onClose}
      progress={<Progress of={status} />}
    >
      <p>
        The state of {formatTime(backup.taken_at)}{' '}
        {replace ? `takes the place of ${of.database}. Later changes are no longer in it.` : 'becomes a new database.'}
      </p>
      {!replace && <TextField label="Name of the new database" value={typed} onChange={setTyped} isRequired />}
      {exists && <Checkbox label={`Replace ${of.database} instead`} value={replace} onChange={setReplace} />}
    </FormDialog>
  )
}
