import { checkAppName, checkDatabaseName } from '@dbcluster/protocol/client'
import type { JSX } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import { type DatabaseRef, databaseHref } from '../../routes.js'
import { useSession } from '../../session.js'
import { FormDialog } from '../../ui/dialog.js'
import { Checkbox, TextField } from '../../ui/fields.js'
import { firstLabels, LabelsField } from '../../ui/labels-field.js'
import { toast } from '../../ui/toasts.js'
import { asDefault, useDefaultSettings } from '../database/default-settings.js'

/** The fields of a form that name a new database. */
export interface NameFields {
  readonly name: string
  readonly fields: JSX.Element
  /** @throws DbClusterError `INVALID_NAME` */
  read(): DatabaseRef
}

/** The name of a new database, and for operators its app. @param suggested the name until the user types one */
export const useNameFields = (suggested = ''): NameFields => {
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
          hint="Lower-case letters, digits, - and _, starting with a letter or digit."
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

/** Creates a database, empty or from a template, and opens it. */
export const CreateDialog = ({ onClose }: { readonly onClose: () => void }): JSX.Element => {
  const session = useSession()
  const { fields, read } = useNameFields()
  const [template, setTemplate] = useState('')
  const [labels, setLabels] = useState('')
  const [maxSize, setMaxSize] = useState('')
  const [isAsleep, setAsleep] = useState(false)
  const defaults = useDefaultSettings()
  const create = async (): Promise<void> => {
    const ref = read()
    const settings = maxSize.trim() === '' ? undefined : { maxSize: maxSize.trim() }
    const options = { from: template.trim() || undefined, labels: firstLabels(labels), settings }
    await session.client(ref.app).databases.create(ref.database, { ...options, wake: !isAsleep })
    toast(`${ref.database} is created`)
    location.assign(databaseHref(ref))
  }
  return (
    <FormDialog
      title="Create a database"
      verb="Create"
      work={create}
      onClose={onClose}
      progress={<p role="status">Making its replicas…</p>}
    >
      {fields}
      <TextField
        label="Template"
        placeholder="none"
        hint="A database of the same app. The new one begins with its tables and rows."
        value={template}
        onChange={setTemplate}
      />
      {session.isAdmin && (
        <>
          <TextField
            label="Size limit"
            placeholder={asDefault(defaults?.max_size) ?? 'default'}
            hint="Such as 500MiB, or 0 for no limit."
            value={maxSize}
            onChange={setMaxSize}
          />
          <LabelsField value={labels} onChange={setLabels} />
        </>
      )}
      <Checkbox label="Leave it asleep until its first write" value={isAsleep} onChange={setAsleep} />
    </FormDialog>
  )
}
