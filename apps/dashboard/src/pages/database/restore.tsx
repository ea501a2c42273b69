import type { JobStatus, RestoreOptions } from '@dbcluster/client'
import type { ComponentChildren, JSX } from 'preact'
import { useState } from 'preact/hooks'
import { asSentence, formatCount, formatTime } from '../../format.js'
import { databaseHref } from '../../routes.js'
import { useSession } from '../../session.js'
import { type DatabaseDialogProps, FormDialog, type Work } from '../../ui/dialog.js'
import { Checkbox, TextField } from '../../ui/fields.js'
import { toast } from '../../ui/toasts.js'

interface RestoreProps extends DatabaseDialogProps {
  readonly exists: boolean
  readonly title: string
  /** Undefined while the user has not chosen one. */
  readonly moment: Pick<RestoreOptions, 'at' | 'before'> | undefined
  /** The moment in words that follow "The state". */
  readonly state: string
  /** More about the moment. */
  readonly children?: ComponentChildren
}

/** Restores a past state as a new database, or replaces the database with that state. Then it opens the rows. */
export const RestoreDialog = ({ of, exists, title, moment, state, onClose, children }: RestoreProps): JSX.Element => {
  const session = useSession()
  const [typed, setTyped] = useState(exists ? `${of.database}-restored` : of.database)
  const [replace, setReplace] = useState(false)
  const restore: Work = async (_, onProgress) => {
    const as = replace ? of.database : typed.trim()
    const options = { as, ...moment, replace, onProgress }
    const done = await session.client(of.app).backups.restore(of.database, options)
    toastReached(`Restored ${formatCount(done.tables ?? 0, 'table')} with ${formatCount(done.rows ?? 0, 'row')}`, done)
    location.assign(databaseHref({ ...of, database: as }, 'rows'))
  }
  return (
    <FormDialog
      title={title}
      verb="Restore"
      confirm={replace ? of.database : undefined}
      isReady={moment !== undefined}
      work={restore}
      onClose={onClose}
      isJob
    >
      {children}
      <p>
        The state {state}{' '}
        {replace ? `takes the place of ${of.database}. Later changes are no longer in it.` : 'becomes a new database.'}
      </p>
      {!replace && <TextField label="Name of the new database" value={typed} onChange={setTyped} isRequired />}
      {exists && <Checkbox label={`Replace ${of.database} instead`} value={replace} onChange={setReplace} />}
    </FormDialog>
  )
}

/** Says which state a restore or a branch holds. Its notes are warnings, such as that another moment was taken. */
export const toastReached = (text: string, { reached, notes = [] }: JobStatus): void => {
  const result = reached === undefined ? text : `${text}, as of ${formatTime(reached.time)}`
  if (notes.length === 0) toast(result)
  else toast(`${result}. ${notes.map(asSentence).join(' ')}`, 'warning')
}
