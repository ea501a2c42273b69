import type { JSX } from 'preact'
import { useResource } from '../../../hooks.js'
import { type DatabaseRef, databaseHref } from '../../../routes.js'
import { Snippet } from '../../../ui/fields.js'
import { Empty, Loaded } from '../../../ui/page.js'
import { open } from '../open.js'
import { OneTable } from './one-table.js'

interface RowsProps {
  readonly of: DatabaseRef
  readonly query: URLSearchParams
}

/** The tables of a database, and the rows of one. All its reads are peeks. The rows and their count follow changes. */
export const Rows = ({ of, query }: RowsProps): JSX.Element => {
  const schema = useResource(async (session, signal) => (await open(session, of)).schema({ peek: true, signal }), [of])
  return (
    <Loaded resource={schema}>
      {({ tables }) => {
        const name = query.get('table') ?? tables[0]?.name
        if (name === undefined) {
          return (
            <div class="card">
              <Empty
                title="No tables yet"
                actions={
                  <a class="button primary" href={databaseHref(of, 'sql')}>
                    Open the SQL editor
                  </a>
                }
              >
                Create the first one with `CREATE TABLE`.
              </Empty>
            </div>
          )
        }
        const definition = tables.find((table) => table.name === name)?.sql
        return (
          <div class="browser">
            <nav aria-label="Tables">
              {tables.map((table) => (
                <a
                  key={table.name}
                  href={databaseHref(of, 'rows', { table: table.name })}
                  aria-current={table.name === name ? 'page' : undefined}
                >
                  <span>{table.name}</span> {table.type === 'view' && <small>view</small>}
                </a>
              ))}
            </nav>
            <div key={name} class="stack">
              <OneTable of={of} query={query} name={name} onRefresh={schema.reload} />
              {definition && (
                <details>
                  <summary>Definition</summary>
                  <Snippet text={definition} />
                </details>
              )}
            </div>
          </div>
        )
      }}
    </Loaded>
  )
}
