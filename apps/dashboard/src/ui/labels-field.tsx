import { DbClusterError } from '@dbcluster/client'
import type { JSX } from 'preact'
import { useId } from 'preact/hooks'

interface LabelsProps {
  readonly value: string
  readonly onChange: (value: string) => void
}

/** The labels of a database as lines of text. */
export const LabelsField = ({ value, onChange }: LabelsProps): JSX.Element => {
  const id = useId()
  return (
    <div class="field">
      <label for={id}>Labels, one key=text per line</label>
      <textarea
        id={id}
        rows={3}
        spellcheck={false}
        value={value}
        onInput={(event) => onChange(event.currentTarget.value)}
      />
    </div>
  )
}

/** The labels in the text of a {@link LabelsField}. @throws DbClusterError `INVALID_VALUE` */
export const readLabels = (text: string): ReadonlyMap<string, string> => {
  const labels = new Map<string, string>()
  for (const line of text.split('\n').filter((one) => one.trim() !== '')) {
    const at = line.indexOf('=')
    if (at < 0)
      throw new DbClusterError('INVALID_VALUE', `the label ${JSON.stringify(line)} has no "="`, {
        hint: 'write it like plan=pro',
      })
    labels.set(line.slice(0, at).trim(), line.slice(at + 1).trim())
  }
  return labels
}

/** The same for a new database; undefined if there are none. */
export const firstLabels = (text: string): Record<string, string> | undefined =>
  text.trim() === '' ? undefined : Object.fromEntries(readLabels(text))
