import type { JSX } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import type { Query } from '../../../routes.js'
import { Form, Select } from '../../../ui/fields.js'
import { type Selection, type TableInfo, TESTS } from './table-sql.js'

/** One condition on the rows. */
export const Filter = ({
  table,
  selection,
  onChange,
}: {
  readonly table: TableInfo
  readonly selection: Selection
  readonly onChange: (changes: Query) => void
}): JSX.Element => {
  const [column, setColumn] = useState(selection.column?.name ?? '')
  const [test, setTest] = useState(selection.test)
  const [value, setValue] = useState(selection.text)
  // The address also changes with the browser's buttons.
  useEffect(() => {
    setColumn(selection.column?.name ?? '')
    setTest(selection.test)
    setValue(selection.text)
  }, [selection.column?.name, selection.test, selection.text])
  const submit = (): void => onChange({ column, test: test === 'contains' ? undefined : test, value })
  return (
    <Form class="toolbar" aria-label="Filter" onSubmit={submit}>
      <Select
        label="Column"
        isBare
        options={[['', 'any column'], ...table.columns.map(({ name }) => [name, name] as const)]}
        value={column}
        onChange={setColumn}
      />
      <Select label="Test" isBare options={TESTS.map((name) => [name, name])} value={test} onChange={setTest} />
      {!test.startsWith('is') && (
        <input
          type="search"
          aria-label="Value"
          placeholder="Value"
          maxLength={1_000}
          value={value}
          onInput={(event) => setValue(event.currentTarget.value)}
        />
      )}
      <button type="submit">Filter</button>
    </Form>
  )
}
