/** The manual's table of all error codes. */
import { code, section } from './markdown.mjs'

/** The pages that explain a code. */
const LINKS = {
  DATABASE_DAMAGED: 'troubleshooting.md#damaged-replicas',
  DATABASE_FULL: 'settings.md#max_size',
  DATABASE_PROTECTED: 'settings.md',
  DATABASE_READ_ONLY: 'settings.md',
  REQUEST_TOO_LARGE: 'guarantees.md#requests',
  RESULT_TOO_LARGE: 'guarantees.md#requests',
  SQL_TOO_LARGE: 'guarantees.md#requests',
  TRANSACTION_CLOSED: 'libsql.md#transactions',
  UPGRADE_REQUIRED: 'upgrading.md#levels',
}

const NOTES = { QUOTA_EXCEEDED: 'the app has too many databases or keys, or its page logs are too large' }

const TEXT = "SQLite's own codes, such as `SQLITE_CONSTRAINT_UNIQUE`, have the status 400."

/** One row for the codes that have the same traits. @throws if a link or a note belongs to no code */
export const errorSection = (errorCodes) => {
  const unknown = Object.keys({ ...LINKS, ...NOTES }).find((name) => !(name in errorCodes))
  if (unknown) throw new Error(`configs/tooling/generate/error-table.mjs: ${unknown} is no error code`)
  const rows = new Map()
  for (const [name, { status, retryable }] of Object.entries(errorCodes)) {
    const traits = retryable ? `${status}, retryable` : `${status}`
    rows.set(traits, [...(rows.get(traits) ?? []), entryOf(name)])
  }
  return section(
    { heading: 'Error codes', text: TEXT, columns: ['status', 'codes'] },
    [...rows.keys()].sort().map((traits) => [traits, rows.get(traits).join(', ')]),
  )
}

const entryOf = (name) => {
  const linked = name in LINKS ? `[${code(name)}](${LINKS[name]})` : code(name)
  return name in NOTES ? `${linked} (${NOTES[name]})` : linked
}
