import type { TableSchema } from '@dbcluster/client'
import type { JSX } from 'preact'
import { useId, useMemo, useRef, useState } from 'preact/hooks'
import { formatNumber } from '../../../format.js'
import type { Resource } from '../../../hooks.js'
import { Icon } from '../../../ui/icons.js'
import { Loaded } from '../../../ui/page.js'
import { linesOf, type TreeLine } from './table-tree.js'

/** More lines are left out, and the list says so. A search finds them. */
const LINES_MAX = 2_000
const PAGE_LINES = 10
/** As in the style sheet. Here the list stands between the editor and the results, so it begins closed. */
const NARROW = '(max-width: 60rem)'

interface Picking {
  /** Gets the name of a table or column, without quotes. */
  readonly onPick: (name: string) => void
}

/** The tables and views of a database with their columns, beside the editor. */
export const TableList = ({
  schema,
  onPick,
}: Picking & { readonly schema: Resource<{ readonly tables: readonly TableSchema[] }> }): JSX.Element => {
  const [isOpen, setOpen] = useState(() => !matchMedia(NARROW).matches)
  return (
    <details class="card table-list" open={isOpen} onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>
        <strong>Tables</strong> {schema.value && formatNumber(schema.value.tables.length)}
      </summary>
      <div class="stack">
        <Loaded resource={schema}>
          {({ tables }) =>
            tables.length === 0 ? <p class="dim">No tables yet.</p> : <Tree tables={tables} onPick={onPick} />
          }
        </Loaded>
      </div>
    </details>
  )
}

/** A search, and a tree with one Tab stop, by the pattern of ARIA (https://www.w3.org/WAI/ARIA/apg/patterns/treeview/). */
const Tree = ({ tables, onPick }: Picking & { readonly tables: readonly TableSchema[] }): JSX.Element => {
  const tree = useRef<HTMLDivElement>(null)
  const hintId = useId()
  const [search, setSearch] = useState('')
  const [opened, setOpened] = useState<ReadonlyMap<string, boolean>>(new Map())
  const [activeId, setActiveId] = useState<string | undefined>(undefined)
  const all = useMemo(() => linesOf(tables, search, opened), [tables, search, opened])
  const lines = all.slice(0, LINES_MAX)
  const active = lines.find(({ id }) => id === activeId) ?? lines[0]

  const focus = (at: number): void =>
    (tree.current?.children[Math.max(0, Math.min(at, lines.length - 1))] as HTMLElement | undefined)?.focus()
  const toggle = ({ table, isOpen }: TreeLine): void => setOpened((last) => new Map(last).set(table.name, !isOpen))
  const pick = ({ table, column }: TreeLine): void => onPick(column ?? table.name)
  const onKeyDown = (event: KeyboardEvent, line: TreeLine, at: number): void => {
    const actions: Readonly<Record<string, () => unknown>> = {
      ArrowUp: () => focus(at - 1),
      ArrowDown: () => focus(at + 1),
      PageUp: () => focus(at - PAGE_LINES),
      PageDown: () => focus(at + PAGE_LINES),
      Home: () => focus(0),
      End: () => focus(lines.length - 1),
      ArrowRight: () => (line.isOpen ? focus(at + 1) : line.isOpen === false && toggle(line)),
      ArrowLeft: () => (line.isOpen ? toggle(line) : focus(lines.findIndex(({ table }) => table === line.table))),
      Enter: () => pick(line),
      ' ': () => pick(line),
    }
    const action = actions[event.key]
    if (action === undefined || event.altKey || event.ctrlKey || event.metaKey) return
    event.preventDefault()
    action()
  }
  return (
    <>
      <input
        type="search"
        aria-label="Find a table or column"
        placeholder="Find a table or column"
        value={search}
        onInput={(event) => {
          setSearch(event.currentTarget.value)
          setOpened(new Map())
        }}
        onKeyDown={(event) => {
          if (event.key !== 'ArrowDown') return
          event.preventDefault()
          focus(0)
        }}
      />
      {lines.length > 0 && (
        <div ref={tree} role="tree" aria-label="Tables" aria-describedby={hintId}>
          {lines.map((line, at) => (
            <div
              key={line.id}
              role="treeitem"
              aria-level={line.column === undefined ? 1 : 2}
              aria-expanded={line.isOpen}
              tabIndex={line === active ? 0 : -1}
              onFocus={() => setActiveId(line.id)}
              onKeyDown={(event) => onKeyDown(event, line, at)}
              onClick={({ target }) => ((target as Element).closest('.opener') ? toggle(line) : pick(line))}
            >
              {line.isOpen !== undefined && (
                <span class="opener">
                  <Icon name="open" />
                </span>
              )}
              <code title={line.column ?? line.table.name}>{line.column ?? line.table.name}</code>
              {line.column === undefined && line.table.type === 'view' && <small>view</small>}
            </div>
          ))}
        </div>
      )}
      <small id={hintId} aria-live="polite">
        {hintFor(all.length)}
      </small>
    </>
  )
}

const hintFor = (lines: number): string => {
  if (lines === 0) return 'No name contains this text.'
  if (lines > LINES_MAX) return `These are the first ${formatNumber(LINES_MAX)} names. Search for the others.`
  return 'A click or Enter inserts a name. The arrow keys move, and open a table.'
}
