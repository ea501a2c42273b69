import type { SqlValue } from '@dbcluster/client'
import type { JSX } from 'preact'
import { useId } from 'preact/hooks'
import { formatBytes } from '../../../format.js'
import { Select } from '../../../ui/fields.js'
import { Notice } from '../../../ui/page.js'
import { type Kind, type Typed, toShown, toTyped } from '../values.js'
import { naturalKind, type TableColumn } from './table-sql.js'

/** Browsers get slow with longer texts in a field. */
const EDITED_MAX_LENGTH = 200_000

interface ValueFieldProps {
  readonly column: TableColumn
  /** Absent in a new row. */
  readonly value: SqlValue | undefined
  readonly edit: Typed | undefined
  readonly isFixed: boolean
  /** Whether it gets the focus when its dialog opens. */
  readonly hasFocus: boolean
  readonly onEdit: (typed: Typed) => void
}

const KINDS: readonly Kind[] = ['text', 'number', 'blob', 'null', 'default']

/** One value of a row, with its type. */
export const ValueField = ({ column, value, edit, isFixed, hasFocus, onEdit }: ValueFieldProps): JSX.Element => {
  const id = useId()
  const length = typeof value === 'string' || value instanceof Uint8Array ? value.length : 0
  const isTooLong = length > EDITED_MAX_LENGTH
  const first: Typed =
    value === undefined
      ? { kind: 'default', text: '' }
      : isTooLong
        ? { kind: 'text', text: toShown(value) }
        : toTyped(value)
  const { kind, text } = edit ?? first
  const hasText = kind !== 'null' && kind !== 'default'
  // A text area turns CR LF into LF.
  const hasCrLf = /\r\n/.test(first.text) && !/(?<!\r)\n|\r(?!\n)/.test(first.text)
  const onInput = (typed: string): void =>
    onEdit({ kind: hasText ? kind : naturalKind(column), text: hasCrLf ? typed.replaceAll('\n', '\r\n') : typed })
  const notes = [column.type, column.isKey && 'key', column.isRequired && 'not null', column.isGenerated && 'generated']
  return (
    <div class="field">
      <label for={id}>
        {column.name} <small>{notes.filter(Boolean).join(' · ').toLowerCase()}</small>
      </label>
      <div class="value-field">
        <textarea
          id={id}
          rows={1}
          autofocus={hasFocus}
          value={hasText ? text.replaceAll(/\r\n?/g, '\n') : ''}
          placeholder={hasText ? '' : kind.toUpperCase()}
          readOnly={isFixed || isTooLong}
          spellcheck={false}
          onInput={(event) => onInput(event.currentTarget.value)}
        />
        {!isFixed && !isTooLong && (
          <Select
            label={`Type of ${column.name}`}
            isBare
            options={KINDS.filter((one) => one !== 'default' || value === undefined).map((one) => [one, one])}
            value={kind}
            onChange={(chosen) => onEdit({ kind: chosen, text })}
          />
        )}
      </div>
      {!isFixed && !isTooLong && <Loss text={first.text} keepsCrLf={hasCrLf} />}
      {isTooLong && <small>This is the start of {formatBytes(length)}. Change a value of this size with SQL.</small>}
    </div>
  )
}

/** Warns where a text area cannot give back the bytes that it got. */
const Loss = ({ text, keepsCrLf }: { readonly text: string; readonly keepsCrLf: boolean }): JSX.Element | null => {
  if (text.includes('\ufffd'))
    return (
      <Notice tone="warning">
        This text may have bytes that are not UTF-8. If you edit it, they become {'\ufffd'} for good.
      </Notice>
    )
  return text.includes('\r') && !keepsCrLf ? (
    <Notice tone="warning">This text has mixed line ends. If you edit it, all become LF.</Notice>
  ) : null
}
