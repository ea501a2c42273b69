import type { Settings as SdkSettings, SettingsChange } from '@dbcluster/client'
import { toCamelCase, toSnakeCase } from '@dbcluster/client/internal'
import {
  effectOf,
  type NamedSetting,
  SETTING_KINDS,
  SETTING_ROWS,
  type Settings,
  writtenSetting,
} from '@dbcluster/protocol/client'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { formatTime, UNKNOWN } from '../../format.js'
import type { DatabaseRef } from '../../routes.js'
import { useSession } from '../../session.js'
import { type DatabaseDialogProps, FormDialog } from '../../ui/dialog.js'
import { Checkbox, TextField } from '../../ui/fields.js'
import { Stats } from '../../ui/figures.js'
import { LabelsField, readLabels } from '../../ui/labels-field.js'
import { Card } from '../../ui/page.js'
import { Table } from '../../ui/table.js'
import { toast } from '../../ui/toasts.js'
import {
  asDefault,
  type DefaultSettings,
  describeSizeLimit,
  describeTimeout,
  useDefaultSettings,
} from './default-settings.js'
import { open } from './open.js'

const SWITCHES = SETTING_ROWS.filter(({ kind }) => kind === 'switch')
const TEXTS = SETTING_ROWS.filter(({ kind }) => kind !== 'switch' && kind !== 'labels')

/** The settings of a database. Admins can change them. */
export const SettingsCard = ({
  of,
  settings: given,
  limitBytes,
}: {
  readonly of: DatabaseRef
  readonly settings: SdkSettings
  readonly limitBytes: number | null
}): JSX.Element => {
  // The table of settings has the names of the nodes.
  const settings = toSnakeCase<Settings>(given)
  const [isEditing, setEditing] = useState(false)
  const defaults = useDefaultSettings()
  // The size limit comes first, with the value that applies. The rare `integer_arguments` takes room only while it is set.
  const others = [...TEXTS, ...SWITCHES].filter(
    ({ name }) => name !== 'max_size' && (name !== 'integer_arguments' || settings[name]),
  )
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
          [settings.max_size === null ? 'Size limit (default)' : 'Size limit']: describeSizeLimit(limitBytes ?? 0),
          ...Object.fromEntries(others.map((row) => figureOf(settings, row, defaults))),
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
      {isEditing && (
        <SettingsDialog of={of} settings={settings} defaults={defaults} onClose={() => setEditing(false)} />
      )}
    </Card>
  )
}

/** The label of a setting, and the value that applies. */
const figureOf = (
  settings: Settings,
  row: NamedSetting,
  defaults: DefaultSettings | undefined,
): readonly [string, string] => {
  const value = writtenSetting(settings, row)
  if (typeof value === 'boolean') return [row.title, value ? 'yes' : 'no']
  if (row.kind === 'time') return [row.title, value === null ? row.default : formatTime(value)]
  if (value !== null) return [row.title, row.kind === 'duration' ? describeTimeout(value) : value]
  return [`${row.title} (default)`, defaults === undefined ? UNKNOWN : (defaults[row.name] ?? 'not reported')]
}

/** The settings as the form holds them. */
type Form = Readonly<Record<string, string | boolean>> & { readonly labels: string }

const formOf = (settings: Settings): Form => ({
  ...Object.fromEntries([...TEXTS, ...SWITCHES].map((row) => [row.name, writtenSetting(settings, row) ?? ''])),
  labels: Object.entries(settings.labels)
    .map(([key, text]) => `${key}=${text}`)
    .join('\n'),
})

interface SettingsDialogProps extends DatabaseDialogProps {
  readonly settings: Settings
  readonly defaults: DefaultSettings | undefined
}

const SettingsDialog = ({ of, settings, defaults, onClose }: SettingsDialogProps): JSX.Element => {
  const session = useSession()
  const [before] = useState(() => formOf(settings))
  const [form, setForm] = useState(before)
  const setter = (name: string) => (value: string | boolean) => setForm((last) => ({ ...last, [name]: value }))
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
      {TEXTS.map((row) => (
        <TextField
          key={row.name}
          label={row.title}
          placeholder={asDefault(defaults?.[row.name]) ?? row.default ?? ''}
          hint={hintOf(row)}
          value={String(form[row.name])}
          onChange={setter(row.name)}
        />
      ))}
      {SWITCHES.map(({ name, title, description }) => (
        <Checkbox key={name} label={`${title}: ${description}`} value={form[name] === true} onChange={setter(name)} />
      ))}
      <LabelsField value={form.labels} onChange={setter('labels')} />
    </FormDialog>
  )
}

const hintOf = (row: NamedSetting): string =>
  `${effectOf(row).replace(/^./, (first) => first.toUpperCase())}. Write ${SETTING_KINDS[row.kind].syntax}.`

/** Only what the user has edited, so that a change by somebody else stays. */
const changeOf = (before: Form, after: Form): SettingsChange => {
  const change: Record<string, unknown> = {}
  for (const { name } of TEXTS) if (after[name] !== before[name]) change[name] = String(after[name]).trim() || null
  for (const { name } of SWITCHES) if (after[name] !== before[name]) change[name] = after[name]
  const [had, has] = [readLabels(before.labels), readLabels(after.labels)]
  const edited = [...had.keys(), ...has.keys()].filter((key) => had.get(key) !== has.get(key))
  if (edited.length > 0) change.labels = Object.fromEntries(edited.map((key) => [key, has.get(key) ?? null]))
  return toCamelCase(change)
}
