import type { ImportResult, ImportSettings } from '@dbcluster/client'
import { importSettingsOf, LIMITS, settingsOfFileName } from '@dbcluster/protocol/client'
import type { JSX } from 'preact'
import { useEffect, useId, useState } from 'preact/hooks'
import { formatBytes, formatCount } from '../../format.js'
import { databaseHref } from '../../routes.js'
import { useSession } from '../../session.js'
import { CloseButton, Dialog, FormDialog, type Work } from '../../ui/dialog.js'
import { Checkbox, Select, TextField } from '../../ui/fields.js'
import { toast } from '../../ui/toasts.js'
import { useNameFields } from './new-database.js'

/** `My Shop.sqlite3` becomes `my-shop`. */
const nameFor = (file: File | undefined): string =>
  (file?.name ?? '')
    .toLowerCase()
    .replace(/\.[^.]*(?:\.gz)?$/, '')
    .replaceAll(/[^a-z0-9_-]+/g, '-')
    .replace(/^[_-]+/, '')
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
  const [isSent, setSent] = useState(false)
  const [settings, setSettings] = useState<ImportSettings>({})
  const [report, setReport] = useState<ReportProps | undefined>(undefined)
  const send: Work = async (signal, onProgress) => {
    if (file === undefined) throw new Error('Choose a file first.')
    const ref = read()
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
    const ofText = { ...settingsOfFileName(file.name), ...importSettingsOf(settings) }
    const options = { ...ofText, replace, bytes: file.size, signal: stop.signal, onProgress }
    const result = await session.client(ref.app).databases.import(ref.database, source, options)
    const href = databaseHref(ref, 'rows')
    if (result.notes !== undefined || result.orphans !== undefined) return setReport({ result, href })
    toast(summaryOf(result))
    location.assign(href)
  }
  if (report !== undefined) return <Report {...report} />
  return (
    <FormDialog
      title="Import a database"
      verb="Import"
      confirm={replace ? name : undefined}
      work={send}
      canStop={!isSent}
      onClose={onClose}
      isJob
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
        <small>A SQLite file, a SQL dump or CSV, also with gzip. All of it arrives, or nothing.</small>
      </div>
      {fields}
      <TextSettings value={settings} onChange={setSettings} />
      {session.isAdmin && (
        <Checkbox label="Replace the database of this name, with all its rows" value={replace} onChange={setReplace} />
      )}
    </FormDialog>
  )
}

const summaryOf = ({ tables, rows, leftOut }: ImportResult): string =>
  `Imported ${formatCount(tables, 'table')} with ${formatCount(rows, 'row')}${leftOut ? `; left out ${leftOut.join(', ')}` : ''}`

interface ReportProps {
  readonly result: ImportResult
  /** Of the new database. */
  readonly href: string
}

/** What an import has guessed or found. It stays until the user has read it, which a toast would not. */
const Report = ({ result, href }: ReportProps): JSX.Element => {
  const { notes = [], orphans = [] } = result
  const lines = orphans.map(
    ({ table, parent, rows }) =>
      `${formatCount(rows, 'orphan row')} kept in ${table}, without a parent row in ${parent}`,
  )
  const open = (): void => location.assign(href)
  return (
    <Dialog title={summaryOf(result)} onClose={open}>
      <ul>
        {[...notes, ...lines].map((line) => (
          <li key={line}>{line}</li>
        ))}
      </ul>
      <CloseButton verb="Open the database" onClose={open} />
    </Dialog>
  )
}

const FOUND = ['', 'Find it'] as const
const SEPARATORS = [FOUND, [',', 'Comma'], [';', 'Semicolon'], ['tab', 'Tab'], ['|', 'Vertical bar']] as const
const MARKS = [FOUND, ['.', 'Point: 1,234.5'], [',', 'Comma: 1.234,5']] as const

/** Overrides what an import guesses about a text file. The labels have the words that notes and errors use. */
const TextSettings = ({
  value,
  onChange,
}: {
  readonly value: ImportSettings
  readonly onChange: (value: ImportSettings) => void
}): JSX.Element => {
  const set = (changed: ImportSettings): void => onChange({ ...value, ...changed })
  return (
    <details>
      <summary>How to read a text file</summary>
      <div class="fields">
        <TextField
          label="Encoding"
          placeholder="Find it"
          hint="Such as utf-8, windows-1251 or shift_jis."
          value={value.encoding ?? ''}
          onChange={(text) => set({ encoding: text.trim() || undefined })}
        />
        <Select<string>
          label="Separator"
          options={SEPARATORS}
          value={value.separator ?? ''}
          onChange={(text) => set({ separator: text || undefined })}
        />
        <Select
          label="Decimal mark"
          options={MARKS}
          value={value.decimal ?? ''}
          onChange={(mark) => set({ decimal: mark || undefined })}
        />
        <TextField
          label="Skip"
          placeholder="Find it"
          hint="How many lines stand above the header."
          value={String(value.skip ?? '')}
          onChange={(text) => set({ skip: /^\d{1,9}$/.test(text) ? Number(text) : undefined })}
        />
      </div>
    </details>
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
