import type { TokenInfo } from '@dbcluster/client'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { formatTime } from '../../format.js'
import { useSession } from '../../session.js'
import { CloseButton, type DatabaseDialogProps, Dialog, FormDialog } from '../../ui/dialog.js'
import { Checkbox, Select, Snippet, TextField } from '../../ui/fields.js'

const SCOPES = [
  ['read', 'read: query and export'],
  ['write', 'write: also change rows and tables'],
] as const
const NARROW_SCOPES = [
  ['read', 'read: query rows'],
  ['write', 'write: also change rows'],
] as const
const LIFETIMES = [
  ['900', 'in 15 minutes'],
  ['3600', 'in 1 hour'],
  ['86400', 'in 24 hours'],
] as const

/** Makes a short-lived token for one database, and shows it once. */
export const TokenDialog = ({ of, onClose }: DatabaseDialogProps): JSX.Element => {
  const session = useSession()
  const [scope, setScope] = useState<'read' | 'write'>('read')
  const [seconds, setSeconds] = useState<string>('900')
  const [rowsOnly, setRowsOnly] = useState(false)
  const [names, setNames] = useState('')
  const [made, setMade] = useState<TokenInfo | undefined>(undefined)
  const create = async (): Promise<void> => {
    const tables = rowsOnly ? names.split(',').flatMap((name) => name.trim() || []) : []
    const options = { scope, rowsOnly, expiresInSeconds: Number(seconds), ...(tables.length > 0 && { tables }) }
    setMade(await session.client(of.app).tokens.create(of.database, options))
  }
  const scopes = rowsOnly ? NARROW_SCOPES : SCOPES
  if (made !== undefined) {
    return (
      <Dialog title="Your token" onClose={onClose}>
        <p>
          It opens {of.database} until {formatTime(made.expiresAt)}. Copy it now: it is not stored.
        </p>
        {made.rowsOnly && <p>It reaches only the rows of {made.tables?.join(', ') ?? 'all tables'}.</p>}
        <Snippet text={made.token} />
        <CloseButton onClose={onClose} />
      </Dialog>
    )
  }
  return (
    <FormDialog title={`Create a token for ${of.database}`} verb="Create" work={create} onClose={onClose}>
      <p>A token opens only this database. It cannot be revoked by itself.</p>
      <Select label="Scope" options={scopes.slice(0, session.mayWrite ? 2 : 1)} value={scope} onChange={setScope} />
      <Select label="Expires" options={LIFETIMES} value={seconds} onChange={setSeconds} />
      <Checkbox label="Rows only, for a browser: no schema, export or status" value={rowsOnly} onChange={setRowsOnly} />
      {rowsOnly && (
        <TextField
          label="Tables"
          hint="Tables and views, with commas between them. Empty means all."
          value={names}
          onChange={setNames}
        />
      )}
    </FormDialog>
  )
}
