import type { BackupInfo, JobStatus } from '@dbcluster/client'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { formatBytes, formatTime } from '../../format.js'
import { useAction, useResource } from '../../hooks.js'
import type { DatabaseRef } from '../../routes.js'
import { useSession } from '../../session.js'
import { Age, Progress } from '../../ui/figures.js'
import { Card, Empty, Failure, Loaded } from '../../ui/page.js'
import { Table } from '../../ui/table.js'
import { toast } from '../../ui/toasts.js'
import { RestoreToTime } from './history/restore-to-time.js'
import { RestoreDialog } from './restore.js'

/** The backups of a database, also of a deleted one. */
export const Backups = ({ of, exists }: { readonly of: DatabaseRef; readonly exists: boolean }): JSX.Element => {
  const session = useSession()
  const backups = useResource((given, signal) => given.client(of.app).backups.of(of.database, { signal }), [of])
  const [chosen, setChosen] = useState<BackupInfo | undefined>(undefined)
  const [status, setStatus] = useState<JobStatus | undefined>(undefined)
  const backingUp = useAction()
  const backUp = (): void =>
    backingUp.run(async (signal) => {
      setStatus(undefined)
      const { isNew } = await session.client(of.app).backups.create(of.database, { signal, onProgress: setStatus })
      toast(isNew === false ? 'The last backup already holds this state' : 'The backup is stored')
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
      aria-label={`Restore the backup of ${formatTime(backup.takenAt)}`}
      onClick={() => setChosen(backup)}
    >
      Restore
    </button>
  )
  return (
    <Card
      title="Backups"
      actions={
        <>
          {session.isAdmin && <RestoreToTime of={of} exists={exists} />}
          {button}
        </>
      }
    >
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
                { label: 'Taken', cell: ({ takenAt }) => formatTime(takenAt) },
                { label: 'Age', kind: 'dim wide', cell: ({ takenAt }) => <Age time={takenAt} /> },
                { label: 'Note', kind: 'grow dim wide bare', cell: describe },
                { label: 'Size', kind: 'number', cell: ({ storedBytes }) => formatBytes(storedBytes) },
                { label: 'Actions', kind: 'bare number last', cell: restore },
              ]}
            />
          )
        }
      </Loaded>
      {chosen && (
        <RestoreDialog
          of={of}
          exists={exists}
          title="Restore a backup"
          state={`of ${formatTime(chosen.takenAt)}`}
          moment={{ at: chosen.takenAt }}
          onClose={() => setChosen(undefined)}
        />
      )}
    </Card>
  )
}

const describe = ({ quarantine, empty, image }: BackupInfo): string => {
  if (quarantine !== undefined) return 'kept by a node since the database was deleted or replaced'
  if (empty) return 'it had no tables'
  return image ? 'an image: the history goes on from it' : ''
}
