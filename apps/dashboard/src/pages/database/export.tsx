import type { ExportFormat, JobStatus } from '@dbcluster/client'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { useResource } from '../../hooks.js'
import { useSession } from '../../session.js'
import { type DatabaseDialogProps, FormDialog, type Work } from '../../ui/dialog.js'
import { Select } from '../../ui/fields.js'
import { download } from './download.js'
import { open } from './open.js'

const FORMATS = [
  ['sqlite', 'SQLite file'],
  ['sql', 'SQL text'],
  ['csv', 'One table as CSV'],
] as const

/** Downloads a database as it is at one moment. */
export const ExportDialog = ({ of, onClose }: DatabaseDialogProps): JSX.Element => {
  const session = useSession()
  const tables =
    useResource(async (given) => (await (await open(given, of)).schema({ peek: true })).tables, [of]).value ?? []
  const [format, setFormat] = useState<ExportFormat>('sqlite')
  const [chosen, setChosen] = useState<string | undefined>(undefined)
  const table = chosen ?? tables[0]?.name ?? ''
  const save: Work = async (signal, setStatus) => {
    let last: JobStatus | undefined
    const onProgress = (now: JobStatus): void => {
      last = now
      setStatus(now)
    }
    const stream = await (await open(session, of)).export({
      format,
      signal,
      onProgress,
      ...(format === 'csv' && { table, spreadsheet: true }),
    })
    const parts: Blob[] = []
    const reader = stream.getReader()
    for (let done = 0, part = await reader.read(); !part.done; part = await reader.read()) {
      // Browsers can keep a blob on disk.
      parts.push(new Blob([part.value]))
      done += part.value.length
      if (last?.bytes) setStatus({ ...last, progress: done / last.bytes })
    }
    download(new Blob(parts), `${of.database}${format === 'csv' ? `-${table}` : ''}`, format)
    onClose()
  }
  return (
    <FormDialog title={`Export ${of.database}`} verb="Download" work={save} canStop onClose={onClose} isJob>
      <Select
        label="Format"
        options={FORMATS.filter(([name]) => name !== 'csv' || tables.length > 0)}
        value={format}
        onChange={setFormat}
      />
      {format === 'csv' && (
        <>
          <Select label="Table" options={tables.map(({ name }) => [name, name])} value={table} onChange={setChosen} />
          <p class="dim">
            The file is for spreadsheets: a text such as =1+1 or 007 gets an apostrophe before it, and stays a text.
          </p>
        </>
      )}
    </FormDialog>
  )
}
