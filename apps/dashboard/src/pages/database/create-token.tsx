import type { TokenInfo } from '@dbcluster/client'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { formatTime } from '../../format.js'
import type { DatabaseRef } from '../../routes.js'
import { useSession } from '../../session.js'
import { CloseButton, Dialog, FormDialog } from '../../ui/dialog.js'
import { Select, Snippet } from '../../ui/fields.js'

const SCOPES = [
  ['read', 'read: query and export'],
  ['write', 'write: also change rows and tables'],
] as const
const LIFETIMES = [
  ['900', 'in 15 minutes'],
  ['3600', 'in 1 hour'],
  ['86400', 'in 24 hours'],
] as const

/** Makes a short-lived token for one database, and shows it once. */
export const TokenDialog = ({
  of,
  onClose,
}: {
  readonly of: DatabaseRef
  readonly onClose: () => void
}): JSX.Element => {
  const session = useSession()
  const [scope, setScope] = useState<'read' | 'write'>('read')
  const [seconds, setSeconds] = useState<string>('900')
  const [made, setMade] = useState<TokenInfo | undefined>(undefined)
  const create = async (): Promise<void> =>
    setMade(await session.client(of.app).tokens.create(of.database, { scope, expiresInSeconds: Number(seconds) }))
  if (made !== undefined) {
    return (
      <Dialog title="Your token" onClose={onClose}>
        <p>
          It opens {of.database} until {formatTime(made.expires_at)}. Copy it now: it is not stored.
        </p>
        <Snippet text={made.token} />
        <CloseButton onClose={onClose} />
      </Dialog>
    )
  }
  return (
    <FormDialog title={`Create a token for ${of.database}`} verb="Create" work={create} onClose={onClose}>
      <p>A token opens only this database. It cannot be revoked by itself.</p>
      <Select label="Scope" options={SCOPES.slice(0, session.mayWrite ? 2 : 1)} value={scope} onChange={setScope} />
      <Select label="Expires" options={LIFETIMES} value={seconds} onChange={setSeconds} />
    </FormDialog>
  )
}
