import type { Settings, SettingsChange } from '@dbcluster/client'
import { formatMaxSize } from '@dbcluster/protocol/client'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { formatTime } from '../../format.js'
import type { DatabaseRef } from '../../routes.js'
import { useSession } from '../../session.js'
import { FormDialog } from '../../ui/dialog.js'
import { Checkbox, TextField } from '../../ui/fields.js'
import { Stats } from '../../ui/figures.js'
import { LabelsField, readLabels } from '../../ui/labels-field.js'
import { Card } from '../../ui/page.js'
import { Table } from '../../ui/table.js'
import { toast } from '../../ui/toasts.js'
import { open } from './open.js'

interface SettingsProps {
  readonly of: DatabaseRef
  readonly settings: Settings
}

/** The settings of a database. Admins can change them. */
export const SettingsCard = ({
  of,
  settings,
  limitBytes,
}: SettingsProps & { readonly limitBytes: number | null }): JSX.Element => {
  const [isEditing, setEditing] = useState(false)
  const { hibernation_timeout: timeout, max_size } = settings
  const labels = Object.entries(settings.labels)
  const edit = useSession().isAdmin && (
    <button type="button" onClick={() => setEditing(true)}>
      Change settings
    </button>
  )
  return (
    <Card title="Settings" actions={edit}>
      <Stats
        of={{
          [max_size === null ? 'Size limit (default)' : 'Size limit']:
            limitBytes === null ? 'none' : formatMaxSize(limitBytes),
          'Sleeps after': timeout === '0' ? 'never' : (timeout ?? 'default'),
          'Read-only': settings.read_only ? 'yes' : 'no',
          Protected: settings.protected ? 'yes' : 'no',
          Expires: settings.expires_at ? formatTime(settings.expires_at) : 'never',
          ...(settings.integer_arguments === true && { 'Integer arguments': 'yes' }),
        }}
      />
      {labels.length > 0 && (
        <Table
          label="Labels"
          rows={labels}
          keyOf={([key]) => key}
          columns={[
            { label: 'Label', cell: ([key]) => <strong>{key}</strong> },
            { label: 'Text', kind: 'grow', cell: ([, text]) => text },
          ]}
        />
      )}
      {isEditing && <SettingsDialog of={of} settings={settings} onClose={() => setEditing(false)} />}
    </Card>
  )
}

/** The settings as the form holds them. */
const formOf = ({ hibernation_timeout, max_size, expires_at, labels, ...switches }: Settings) => ({
  hibernation_timeout: hibernation_timeout ?? '',
  max_size: max_size === null ? '' : formatMaxSize(max_size),
  expires_at: expires_at ?? '',
  read_only: switches.read_only,
  protected: switches.protected,
  integer_arguments: switches.integer_arguments === true,
  labels: Object.entries(labels)
    .map(([key, text]) => `${key}=${text}`)
    .join('\n'),
})
type Form = ReturnType<typeof formOf>

const SettingsDialog = ({ of, settings, onClose }: SettingsProps & { readonly onClose: () => void }): JSX.Element => {
  const session = useSession()
  const [before] = useState(() => formOf(settings))
  const [form, setForm] = useState(before)
  const field = <K extends keyof Form>(key: K) => ({
    value: form[key],
    onChange: (value: Form[K]): void => setForm((last) => ({ ...last, [key]: value })),
  })
  const save = async (): Promise<void> => {
    await (await open(session, of)).changeSettings(changeOf(before, form))
    toast('The settings are saved')
    onClose()
  }
  return (
    <FormDialog
      title={`Settings of ${of.database}`}
      verb="Save"
      work={save}
      hasEdits={form !== before}
      onClose={onClose}
    >
      <TextField
        label="Size limit"
        placeholder="default"
        hint="Such as 500MiB, or 0 for no limit. Writes that would exceed it fail."
        {...field('max_size')}
      />
      <TextField
        label="Sleeps after"
        placeholder="default"
        hint="Idle time, such as 30s or 5m. 0 keeps the database awake."
        {...field('hibernation_timeout')}
      />
      <TextField
        label="Expires"
        placeholder="never"
        hint="The nodes delete the database then. A duration such as 2d, or a time such as 2030-01-31T18:00Z."
        {...field('expires_at')}
      />
      <Checkbox label="Read-only: refuse all writes" {...field('read_only')} />
      <Checkbox label="Protected: refuse deletion and replacement" {...field('protected')} />
      <Checkbox label="Integer arguments: bind 42.0 as 42, as release 0.1.0 did" {...field('integer_arguments')} />
      <LabelsField {...field('labels')} />
    </FormDialog>
  )
}

/** Only what the user has edited, so that a change by somebody else stays. */
const changeOf = (before: Form, after: Form): SettingsChange => {
  const change: Record<string, unknown> = {}
  for (const key of ['hibernation_timeout', 'max_size', 'expires_at'] as const)
    if (after[key] !== before[key]) change[key] = after[key].trim() || null
  for (const key of ['read_only', 'protected', 'integer_arguments'] as const)
    if (after[key] !== before[key]) change[key] = after[key]
  const [had, has] = [readLabels(before.labels), readLabels(after.labels)]
  const edited = [...had.keys(), ...has.keys()].filter((key) => had.get(key) !== has.get(key))
  if (edited.length > 0) change.labels = Object.fromEntries(edited.map((key) => [key, has.get(key) ?? null]))
  return change
}
