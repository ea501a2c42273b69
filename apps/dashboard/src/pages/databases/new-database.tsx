import type { TransferStatus } from '@dbcluster/client'
import { checkAppName, checkDatabaseName, LIMITS } from '@dbcluster/protocol/client'
import type { JSX } from 'preact'
import { useEffect, useId, useState } from 'preact/hooks'
import { formatBytes, formatCount } from '../../format.js'
import { type DatabaseRef, databaseHref } from '../../routes.js'
import { useSession } from '../../session.js'
import { FormDialog } from '../../ui/dialog.js'
import { Checkbox, TextField } from '../../ui/fields.js'
import { Progress } from '../../ui/figures.js'
import { toast } from '../../ui/toasts.js'

interface NameFields {
  readonly name: string
  readonly fields: JSX.Element
  /** @throws DbClusterError `INVALID_NAME` */
  read(): DatabaseRef
}

/** The name of a new database, and for operators its app. @param suggested the name until the user types one */
const useNameFields = (suggested = ''): NameFields => {
  const session = useSession()
  const { who } = session
  const [app, setApp] = useState(who.operator ? '' : who.app)
  const [typed, setTyped] = useState<string | undefined>(undefined)
  const name = typed ?? suggested
  // The app of the first database is the likely one: most networks have a single app.
  useEffect(() => {
    if (!who.operator) return
    const suggest = (first = ''): void => setApp((given) => given || first)
    session
      .client()
      .databases.page({ limit: 1 })
      .then(
        ({ databases }) => suggest(databases[0]?.app),
        () => undefined,
      )
  }, [])
  return {
    name: name.trim(),
    read: () => ({ app: checkAppName(app.trim()), database: checkDatabaseName(name.trim()) }),
    fields: (
      <>
        <TextField
          label="Name"
          hint="Lower-case letters, digits, - and _, starting with a letter."
          value={name}
          onChange={setTyped}
          isRequired
        />
        {who.operator && (
          <TextField
            label="App"
            hint="Only credentials of this app can use the database. npm start prints one for demo."
            value={app}
            onChange={setApp}
            isRequired
          />
        )}
      </>
    ),
  }
}

/** Creates an empty database, and opens it. */
export const CreateDialog = ({ onClose }: { readonly onClose: () => void }): JSX.Element => {
  const session = useSession()
  const { fields, read } = useNameFields()
  const create = async (): Promise<void> => {
    const ref = read()
    const { created } = await session.call<'open'>({ op: 'open', database: ref.database }, { app: ref.app })
    if (!created) throw new Error(`There is a database ${ref.database} already. Choose another name.`)
    toast(`${ref.database} is created`)
    location.assign(databaseHref(ref))
  }
  return (
    <FormDialog
      title="Create a database"
      verb="Create"
      work={create}
      onClose={onClose}
      progress={<p role="status">Starting its replicas…</p>}
    >
      {fields}
    </FormDialog>
  )
}

/** `My Shop.sqlite3` becomes `my-shop`. */
const nameFor = (file: File | undefined): string =>
  (file?.name ?? '')
    .toLowerCase()
    .replace(/\.[^.]*$/, '')
    .replaceAll(/[^a-z0-9_-]+/g, '-')
    .replace(/^[^a-z]+/, '')
    .slice(0, LIMITS.databaseNameChars)

/** Makes a database from a file, and opens it. */
export const ImportDialog = ({
  dropped,
  onClose,
}: {
  readonly dropped: File | undefined
  readonly onClose: () => void
}): JSX.Element => {
  const session = useSession()
  const id = useId()
  const [file, setFile] = useState(dropped)
  useEffect(() => setFile(dropped), [dropped])
  const { name, fields, read } = useNameFields(nameFor(file))
  const [replace, setReplace] = useState(false)
  const [status, setStatus] = useState<TransferStatus | undefined>(undefined)
  const [isSent, setSent] = useState(false)
  const send = async (signal: AbortSignal): Promise<void> => {
    if (file === undefined) throw new Error('Choose a file first.')
    const ref = read()
    setStatus(undefined)
    setSent(false)
    // The nodes change nothing before they have the end of the file. After that, they may finish whatever the page does.
    const stop = new AbortController()
    const onAbort = (): void => stop.abort()
    signal.addEventListener('abort', onAbort)
    const flush = (): void => {
      signal.throwIfAborted()
      signal.removeEventListener('abort', onAbort)
      setSent(true)
    }
    const source = file.stream().pipeThrough(new TransformStream({ flush }))
    const options = { replace, bytes: file.size, signal: stop.signal, onProgress: setStatus }
    const { tables, rows, left_out } = await session.client(ref.app).databases.import(ref.database, source, options)
    toast(
      `Imported ${formatCount(tables, 'table')} with ${formatCount(rows, 'row')}${left_out ? `; left out ${left_out.join(', ')}` : ''}`,
    )
    location.assign(databaseHref(ref, 'rows'))
  }
  return (
    <FormDialog
      title="Import a database"
      verb="Import"
      confirm={replace ? name : undefined}
      work={send}
      canStop={!isSent}
      onClose={onClose}
      progress={<Progress of={status} />}
    >
      <div class="field file">
        <input
          id={id}
          type="file"
          class="hidden"
          onChange={(event) => setFile(event.currentTarget.files?.[0] ?? file)}
        />
        <label for={id}>
          {file === undefined ? 'Choose a file, or drop it here' : `${file.name} (${formatBytes(file.size)})`}
        </label>
        <small>A SQLite file or a SQL dump. All of it arrives, or nothing.</small>
      </div>
      {fields}
      {session.isAdmin && (
        <Checkbox label="Replace the database of this name, with all its rows" value={replace} onChange={setReplace} />
      )}
    </FormDialog>
  )
}

/** The last file that was dropped anywhere on the page. */
export const useDroppedFile = (
  isWanted: boolean,
  onDrop: () => void,
): { readonly file: File | undefined; readonly isOver: boolean; forget(): void } => {
  const [file, setFile] = useState<File | undefined>(undefined)
  const [isOver, setOver] = useState(false)
  useEffect(() => {
    if (!isWanted) return
    const stop = new AbortController()
    const onDrag = (event: DragEvent): void => {
      if (event.dataTransfer?.types.includes('Files') !== true) return
      event.preventDefault()
      setOver(event.type === 'dragover' || (event.type === 'dragleave' && event.relatedTarget !== null))
      if (event.type !== 'drop') return
      setFile(event.dataTransfer.files[0])
      onDrop()
    }
    for (const type of ['dragover', 'dragleave', 'drop'] as const)
      addEventListener(type, onDrag, { signal: stop.signal })
    return () => stop.abort()
  }, [isWanted])
  return { file, isOver, forget: () => setFile(undefined) }
}
