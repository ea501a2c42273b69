import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { type DatabaseRef, databaseHref } from '../../routes.js'
import { useSession } from '../../session.js'
import { FormDialog, type Work } from '../../ui/dialog.js'
import { Checkbox } from '../../ui/fields.js'
import { open } from './open.js'
import { toastReached } from './restore.js'
import { SchemaDiff } from './schema-diff.js'

interface PromoteProps {
  readonly branch: DatabaseRef
  readonly target: DatabaseRef
  readonly onClose: () => void
}

/** Replaces a database with the present state of its branch. Then it opens the rows. */
export const PromoteDialog = ({ branch, target, onClose }: PromoteProps): JSX.Element => {
  const session = useSession()
  const [force, setForce] = useState(false)
  const promote: Work = async (_, onProgress) => {
    const done = await (await open(session, branch)).promote(target.database, { force, onProgress })
    toastReached(`${target.database} holds the rows of ${branch.database}`, done)
    location.assign(databaseHref(target, 'rows'))
  }
  return (
    <FormDialog
      title={`Promote ${branch.database}`}
      verb="Promote"
      confirm={target.database}
      work={promote}
      onClose={onClose}
      isJob
    >
      <p>
        What {branch.database} holds now takes the place of {target.database}. Nothing is merged. It keeps its limits
        and labels.
      </p>
      <SchemaDiff branch={branch} from={target.database} />
      <Checkbox
        label={`Drop the writes to ${target.database} since the branch was made`}
        value={force}
        onChange={setForce}
      />
    </FormDialog>
  )
}
