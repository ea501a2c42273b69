import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { type DatabaseRef, hrefOf } from '../../routes.js'
import { useSession } from '../../session.js'
import { Dialog, FormDialog } from '../../ui/dialog.js'
import { Checkbox } from '../../ui/fields.js'
import { toast } from '../../ui/toasts.js'

interface DeleteProps {
  readonly of: DatabaseRef
  /** A database that is deleted already can only be erased. */
  readonly exists: boolean
  readonly onClose: () => void
}

/** Deletes or erases a database, and then shows what is left of it. */
export const DeleteDialog = ({ of, exists, onClose }: DeleteProps): JSX.Element => {
  const session = useSession()
  const [erases, setErases] = useState(!exists)
  const [left, setLeft] = useState<readonly string[]>([])
  const { database } = of
  const outcome = `${database} is ${erases ? 'erased' : 'deleted'}`
  const leave = (): void => location.assign(hrefOf('databases'))
  const run = async (): Promise<readonly string[]> => {
    const { databases } = session.client(of.app)
    if (!erases) {
      const { keys } = await databases.deleteAndListKeys(database)
      return keys.map(({ id, name }) => `The key ${id}${name === undefined ? '' : ` (${name})`} still opens this name.`)
    }
    const { copies, notes } = await databases.erase(database)
    return [
      ...copies.map((copy) => `The ${copy.deleted ? 'deleted ' : ''}copy ${copy.database} still has its rows.`),
      ...notes,
    ]
  }
  const work = async (): Promise<void> => {
    const lines = await run()
    if (lines.length > 0) return setLeft(lines)
    toast(outcome)
    leave()
  }
  if (left.length > 0)
    return (
      <Dialog title={`What is left of ${database}`} onClose={leave}>
        <ul>
          {left.map((line) => (
            <li key={line}>{line}</li>
          ))}
        </ul>
        <footer>
          <button type="button" class="primary" onClick={leave}>
            Done
          </button>
        </footer>
      </Dialog>
    )
  const verb = erases ? 'Erase' : 'Delete'
  return (
    <FormDialog title={`${verb} ${database}`} verb={verb} confirm={database} work={work} onClose={onClose}>
      <p>
        {erases
          ? 'Its rows, backups and history go from every node and from the store, and its name from every key. Nothing can restore it.'
          : 'The database goes with all its rows, on every node. Its backups stay until their retention ends.'}
      </p>
      {exists && session.who.databases === null && (
        <Checkbox label="Also erase its backups and history" value={erases} onChange={setErases} />
      )}
    </FormDialog>
  )
}
