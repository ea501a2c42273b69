import { checkAppName, checkDatabaseName, type Scope } from '@dbcluster/protocol/client'
import { sha256 } from '@noble/hashes/sha2.js'
import { bytesToHex, utf8ToBytes } from '@noble/hashes/utils.js'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import type { DatabaseRef } from '../routes.js'
import { useSession } from '../session.js'
import { CloseButton, Dialog, FormDialog } from '../ui/dialog.js'
import { Checkbox, Select, Snippet, TextField } from '../ui/fields.js'

const SCOPES = [
  ['read', 'read: query and export'],
  ['write', 'write: also change rows and tables'],
  ['admin', 'admin: also delete, restore and manage keys'],
] as const
const LIFETIMES = [
  ['never', 'never'],
  ['1', 'in 1 day'],
  ['30', 'in 30 days'],
  ['365', 'in 1 year'],
] as const
const DAY_MS = 86_400_000

interface CreateKeyProps {
  /** The database that the key is for. @default the user names the databases */
  readonly of?: DatabaseRef | undefined
  readonly onClose: () => void
}

/** Makes a key and shows it once. Only the hash of its secret leaves the browser. */
export const CreateKeyDialog = ({ of, onClose }: CreateKeyProps): JSX.Element => {
  const session = useSession()
  const { operator } = session.who
  const [app, setApp] = useState(of?.app ?? '')
  const [scope, setScope] = useState<Scope>('read')
  const [name, setName] = useState('')
  const [list, setList] = useState(of?.database ?? '')
  const [ends, setEnds] = useState(true)
  const [, onlyOne] = /^([^\s,]+)[\s,]*$/.exec(list.trim()) ?? []
  const [days, setDays] = useState<(typeof LIFETIMES)[number][0]>('never')
  const [made, setMade] = useState<string | undefined>(undefined)
  const create = async (): Promise<void> => {
    const secret = bytesToHex(crypto.getRandomValues(new Uint8Array(32)))
    // A list of only commas must not pass for "all databases".
    const databases =
      list.trim() === ''
        ? undefined
        : list
            .replace(/[\s,]+$/, '')
            .trim()
            .split(/[\s,]+/)
            .map(checkDatabaseName)
    const { key } = await session.call<'createKey'>({
      op: 'createKey',
      // `crypto.subtle` is missing on pages that came over plain HTTP from another machine.
      hash: `sha256:${bytesToHex(sha256(utf8ToBytes(secret)))}`,
      scope,
      ...(operator && { app: checkAppName(app.trim()) }),
      ...(name.trim() !== '' && { name: name.trim() }),
      ...(databases && (onlyOne !== undefined && ends ? { endsWith: onlyOne } : { databases })),
      ...(days !== 'never' && { expiresAtMs: (await session.nowMs()) + Number(days) * DAY_MS }),
    })
    setMade(`dbc_${key.id}_${secret}`)
  }
  if (made !== undefined) {
    return (
      <Dialog title="Your new key" onClose={onClose}>
        <p>Copy it now. The nodes keep only its hash, so it cannot be shown again.</p>
        <Snippet text={made} />
        <CloseButton verb="Done" onClose={onClose} />
      </Dialog>
    )
  }
  return (
    <FormDialog
      title={of ? `Create a key for ${of.database}` : 'Create a key'}
      verb="Create"
      work={create}
      onClose={onClose}
    >
      {operator && of === undefined && (
        <TextField label="App" hint="A new name makes a new app." value={app} onChange={setApp} isRequired />
      )}
      <TextField label="Name" placeholder="who uses the key" value={name} onChange={setName} />
      <Select label="Scope" options={SCOPES} value={scope} onChange={setScope} />
      {of === undefined && (
        <TextField
          label="Databases"
          placeholder="all of the app"
          hint="Names, separated by commas."
          value={list}
          onChange={setList}
        />
      )}
      <Checkbox
        label="The key ends when this database is deleted"
        hint={
          onlyOne === undefined
            ? 'Only for a key of one database.'
            : ends
              ? 'The database must exist.'
              : 'The key will also open the next database of this name.'
        }
        isDisabled={onlyOne === undefined}
        value={ends && onlyOne !== undefined}
        onChange={setEnds}
      />
      <Select label="Expires" options={LIFETIMES} value={days} onChange={setDays} />
    </FormDialog>
  )
}
