import type { SqlValue } from '@dbcluster/client'
import type { JSX } from 'preact'
import { toShown } from './values.js'

/** A value in a table. NULL and blobs look different from texts that spell them. */
export const Cell = ({ value = null }: { readonly value: SqlValue | undefined }): JSX.Element => {
  const text = toShown(value)
  return (
    <span
      class={value === null || value instanceof Uint8Array ? 'value special' : 'value'}
      title={text.length > 40 ? text : undefined}
    >
      {text}
    </span>
  )
}

/** The kind of a column of values: numbers align to the right. */
export const kindOf = (rows: readonly (readonly SqlValue[])[], at: number): string => {
  const types = new Set(rows.flatMap((row) => (row[at] === null ? [] : [typeof row[at]])))
  return types.size > 0 && !types.has('string') && !types.has('object') ? 'number' : ''
}
