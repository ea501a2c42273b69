/**
 * The script of the start page: a small data browser. It is sent to the browser as text, so it refers to nothing outside of
 * itself. The credential is kept in a variable and nowhere else.
 */
export const browse = (): void => {
  type Value = string | number | null | { readonly $int?: string; readonly $blob?: string }
  interface Answer {
    readonly columns?: readonly string[]
    readonly rows?: readonly (readonly Value[])[]
    readonly rows_affected?: number
    readonly meta: { readonly duration_ms: number }
  }
  interface Failure {
    readonly code: string
    readonly message: string
    readonly hint?: string
  }

  const find = <T extends HTMLElement = HTMLElement>(id: string): T => document.getElementById(id) as T
  const make = <K extends keyof HTMLElementTagNameMap>(tag: K, textContent: string): HTMLElementTagNameMap[K] =>
    Object.assign(document.createElement(tag), { textContent })
  const databases = find<HTMLSelectElement>('databases')
  const sql = find<HTMLTextAreaElement>('sql')
  let credential = ''

  const tell = (text: string, kind = ''): void => {
    find('told').textContent = text
    find('told').className = kind
  }

  /** Does what a form or button is for, and says what went wrong. */
  const on = (element: HTMLElement, event: string, act: () => Promise<unknown>): void =>
    element.addEventListener(event, (happened) => {
      happened.preventDefault()
      tell('…')
      act().catch(({ message, hint }: Failure) => tell(hint === undefined ? message : `${message}: ${hint}`, 'bad'))
    })

  /** Asks the gateway. @throws Failure */
  const ask = async <T>(path: string, body?: object): Promise<T> => {
    const headers = {
      authorization: `Bearer ${credential}`,
      accept: 'application/vnd.dbcluster+json',
      'content-type': 'application/json',
    }
    const request = body === undefined ? { headers } : { method: 'POST', headers, body: JSON.stringify(body) }
    const response = await fetch(`/v1/${path}`, request)
    const answer = await response.json()
    if (!response.ok) throw answer.error
    return answer
  }

  const textOf = (value: Value): string => {
    if (value === null) return 'NULL'
    if (typeof value !== 'object') return String(value)
    return value.$int ?? `${atob(value.$blob ?? '').length} bytes`
  }

  const showRows = (columns: readonly string[] = [], rows: readonly (readonly Value[])[] = []): void => {
    const line = (cells: readonly HTMLElement[]): HTMLElement => {
      const row = make('tr', '')
      row.append(...cells)
      return row
    }
    const cell = (value: Value): HTMLElement =>
      Object.assign(make('td', textOf(value)), { className: value === null ? 'dim' : '' })
    find('rows').replaceChildren(
      line(columns.map((name) => make('th', name))),
      ...rows.map((row) => line(row.map(cell))),
    )
  }

  const run = async (): Promise<void> => {
    const request = { database: databases.value, sql: sql.value }
    const answer = await ask<Answer>('database/query', request).catch((failure: Failure) => {
      // Only nodes know which statements write; one that does was refused, not run.
      if (failure.code !== 'SQL_NOT_A_READ') throw failure
      return ask<Answer>('database/exec', request)
    })
    if (databases.value !== request.database) return
    showRows(answer.columns, answer.rows)
    const isWrite = answer.rows_affected !== undefined
    if (isWrite) await showTables()
    const count = answer.rows_affected ?? answer.rows?.length
    tell(`${isWrite ? 'Rows changed' : 'Rows'}: ${count}, in ${Math.round(answer.meta.duration_ms)} ms`, 'good')
  }

  const openTable = (name: string): Promise<void> => {
    sql.value = `SELECT * FROM "${name.replaceAll('"', '""')}" LIMIT 100`
    return run()
  }

  /** @returns undefined if the user has chosen another database meanwhile */
  const showTables = async (): Promise<readonly string[] | undefined> => {
    const request = { database: databases.value }
    const { tables } = await ask<{ readonly tables: readonly { readonly name: string }[] }>('database/schema', request)
    if (databases.value !== request.database) return undefined
    const buttons = tables.map(({ name }) => {
      const button = make('button', name)
      on(button, 'click', () => openTable(name))
      return button
    })
    find('tables').replaceChildren(...(buttons.length === 0 ? ['No tables yet'] : buttons))
    return tables.map(({ name }) => name)
  }

  const openDatabase = async (): Promise<void> => {
    showRows()
    const tables = await showTables()
    if (tables === undefined) return
    const [first] = tables
    if (first !== undefined) return openTable(first)
    sql.value = 'CREATE TABLE users (id INTEGER PRIMARY KEY, name TEXT NOT NULL, email TEXT)'
    tell('Run this statement to create the first table.')
  }

  const showDatabases = async (chosen?: string): Promise<void> => {
    const answer = await ask<{ readonly databases: readonly string[] }>('database/list')
    databases.replaceChildren(...answer.databases.map((name) => new Option(name, name, false, name === chosen)))
    find('connect').hidden = true
    find('data').hidden = false
    find('ask').hidden = databases.length === 0
    if (databases.length > 0) return openDatabase()
    tell('There are no databases yet. Create the first one.')
  }

  const showHealth = (isGood: boolean, text: string): void => {
    find('health').textContent = `● ${text}`
    find('health').className = isGood ? 'good' : 'bad'
  }

  const showNodes = async (): Promise<void> => {
    const { nodes } = await ask<{ readonly nodes: readonly { readonly health: string }[] }>('network/status')
    const healthy = nodes.filter(({ health }) => health === 'healthy').length
    showHealth(healthy === nodes.length, `${healthy} of ${nodes.length} nodes healthy`)
  }

  const showReadiness = async (): Promise<void> => {
    const { status, reason } = await (await fetch('/readyz')).json()
    showHealth(status === 'ready', reason ?? 'connected to the network')
  }

  on(find('connect'), 'submit', async () => {
    const key = find<HTMLInputElement>('key')
    credential = key.value.trim()
    await showNodes()
    await showDatabases()
    key.value = ''
  })
  on(find('create'), 'submit', async () => {
    const name = find<HTMLInputElement>('name')
    await ask('database/open', { database: name.value })
    await showDatabases(name.value)
    name.value = ''
  })
  on(databases, 'change', openDatabase)
  on(find('ask'), 'submit', run)
  sql.addEventListener('keydown', ({ key, ctrlKey, metaKey }) => {
    if (key === 'Enter' && (ctrlKey || metaKey)) find<HTMLFormElement>('ask').requestSubmit()
  })

  const lines = find('lines')
  lines.textContent = (lines.textContent ?? '').replace('http://127.0.0.1:8080', location.origin)
  find('copy').addEventListener('click', () => void navigator.clipboard.writeText(lines.textContent ?? ''))
  showReadiness().catch(() => showHealth(false, 'the gateway does not answer'))
}
