import type { JobStatus } from '@dbcluster/client'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { useResource } from '../../hooks.js'
import { hrefOf } from '../../routes.js'
import { useSession } from '../../session.js'
import { CloseButton, type DatabaseDialogProps, Dialog, FormDialog, type Work } from '../../ui/dialog.js'
import { Checkbox } from '../../ui/fields.js'
import { Notice } from '../../ui/page.js'
import { toast } from '../../ui/toasts.js'

interface DeleteProps extends DatabaseDialogProps {
  /** A database that is deleted already can only be erased. */
  readonly exists: boolean
}

interface Report {
  /** The copies that were erased too. */
  readonly erased: readonly string[]
  /** What is left or pending, in sentences. */
  readonly left: readonly string[]
}

/** Deletes or erases a database, and then shows what is left of it. */
export const DeleteDialog = ({ of, exists, onClose }: DeleteProps): JSX.Element => {
  const session = useSession()
  const [erases, setErases] = useState(!exists)
  const [withCopies, setWithCopies] = useState(false)
  const [report, setReport] = useState<Report | undefined>(undefined)
  const { database } = of
  const outcome = `${database} is ${erases ? 'erased' : 'deleted'}`
  const leave = (): void => location.assign(hrefOf('databases'))
  const run = async (onProgress: (status: JobStatus) => void): Promise<Report> => {
    const { databases } = session.client(of.app)
    if (!erases) {
      const { keys } = await databases.deleteAndListKeys(database)
      const left = keys.map(
        ({ id, name }) => `The key ${id}${name === undefined ? '' : ` (${name})`} still opens this name.`,
      )
      return { erased: [], left }
    }
    const options = { ...(withCopies && { withCopies }), onProgress }
    const { copies, notes, erasedCopies = [] } = await databases.erase(database, options)
    const kept = copies.map((copy) => `The ${copy.deleted ? 'deleted ' : ''}copy ${copy.database} still has its rows.`)
    // The notes name the nodes that are pending, and the backups of other networks.
    return { erased: erasedCopies, left: [...notes, ...kept] }
  }
  const work: Work = async (_, onProgress) => {
    const done = await run(onProgress)
    if (done.left.length + done.erased.length > 0) return setReport(done)
    toast(outcome)
    leave()
  }
  if (report !== undefined)
    return (
      <Dialog title={report.left.length > 0 ? `What is left of ${database}` : outcome} onClose={leave}>
        {report.left.length === 0 ? (
          <Notice tone="good">No copy is left, and no node is pending.</Notice>
        ) : (
          <Notice tone="warning">
            <ul>
              {report.left.map((line) => (
                <li key={line}>{line}</li>
              ))}
            </ul>
          </Notice>
        )}
        {report.erased.length > 0 && <p>Erased with it: {report.erased.join(', ')}.</p>}
        <CloseButton verb="Done" onClose={leave} />
      </Dialog>
    )
  const verb = erases ? 'Erase' : 'Delete'
  return (
    <FormDialog
      title={`${verb} ${database}`}
      verb={verb}
      confirm={database}
      work={work}
      isJob={erases}
      onClose={onClose}
    >
      <p>
        {erases
          ? 'Its rows, backups and history go from every node and from the store, and its name from every key. Nothing can restore it.'
          : 'The database goes with all its rows, on every node. Its backups stay until their retention ends.'}
      </p>
      {exists && session.who.databases === null && (
        <Checkbox label="Also erase its backups and history" value={erases} onChange={setErases} />
      )}
      {session.who.databases === null && (
        <Checkbox
          label="Also erase its branches and restored copies"
          hint={
            erases ? 'Their own copies go too. Protected copies stay.' : 'Only together with its backups and history.'
          }
          isDisabled={!erases}
          value={erases && withCopies}
          onChange={setWithCopies}
        />
      )}
      {erases && withCopies && <Copies of={of} />}
    </FormDialog>
  )
}

/** Names the copies that the erasure takes and leaves. */
const Copies = ({ of }: Pick<DeleteProps, 'of'>): JSX.Element => {
  const { value, error } = useResource(
    (session, signal) => session.client(of.app).databases.previewErasure(of.database, { signal }),
    [of.app, of.database],
  )
  if (value === undefined)
    return error instanceof Error ? (
      <Notice tone="warning">The copies cannot be listed: {error.message}</Notice>
    ) : (
      <p>Listing the copies…</p>
    )
  const { erasedCopies, erasedCount, copies } = value
  return (
    <p>
      Copies that go with it: {erasedCopies.join(', ') || 'none'}
      {erasedCount > erasedCopies.length && `, and ${erasedCount - erasedCopies.length} more`}.
      {copies.length > 0 && ` Copies that stay: ${copies.map(({ database }) => database).join(', ')}.`}
    </p>
  )
}
