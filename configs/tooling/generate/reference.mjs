/** The page of the manual that lists all routes and error codes. */
import { errorSection } from './error-table.mjs'
import { code, section } from './markdown.mjs'
import { listedFields } from './names.mjs'
import { otherRoutesSection } from './other-routes.mjs'

/** The heading of each area. An area is an interface of declarations: `SqlOperations` is `Sql`. */
const HEADINGS = {
  Sql: 'Statements',
  Schema: 'Schemas',
  Across: 'Many databases',
  Database: 'Databases',
  Monitor: 'Usage and health',
  Key: 'Keys and tokens',
  Job: 'Jobs',
  File: 'Files',
  Backup: 'Backups',
  History: 'History and branches',
  Network: 'Network',
}

const COLUMNS = ['endpoint', 'does', 'scope', 'request', 'response']

/** The operation that each endpoint for a whole file begins. It decides the area and the scope. */
const FILE_OPERATIONS = { exportFile: 'export', importFile: 'import' }

/** A request that has all these fields gets one link in their place. */
const FILTERS = ['prefix', 'pattern', 'match', 'exclude', 'copies', 'search', 'label', 'status']

const INTRODUCTION = `# Endpoints

This page lists each route of the [HTTP API](http-api.md), the [scope](http-api.md#who-may-do-what) that it requires, and all [error codes](#error-codes).

Bold fields are required. A field in braces, such as \`{name}\`, goes into the path. For \`POST\`, send the other fields as a JSON body. For \`GET\`, \`DELETE\` and uploads, send the other fields in the query string.
A [narrow token](customers.md#tokens-for-a-browser) works only on the endpoints marked "narrow tokens".
No API key has the scope \`operator\`. Use the [command](../apps/cli/README.md) on a node for such operations.`

/** @param gateway the result of `readGateway` */
export const referenceFiles = (operations, { routes, endpoints, fileEndpoints, errorCodes }) => {
  const specs = [...fileEndpoints, ...endpoints]
  const entries = operations.flatMap((operation) =>
    specs
      .filter(({ op, operationId }) => (op ?? FILE_OPERATIONS[operationId]) === operation.name)
      .map((spec) => ({ operation, spec, route: `${spec.method} ${spec.path}` })),
  )
  const sections = [...new Set(entries.map(({ operation }) => operation.area))].map((area) => {
    const heading = HEADINGS[area]
    if (!heading) throw new Error(`configs/tooling/generate/reference.mjs: ${area}Operations needs a heading`)
    const rows = entries.filter(({ operation }) => operation.area === area).map(rowOf)
    return section({ heading, columns: COLUMNS }, mergeEqualRows(rows).map(withoutRepeatedResponse))
  })
  const others = routes.filter((route) => !entries.some((entry) => entry.route === route))
  const parts = [INTRODUCTION, ...sections, otherRoutesSection(others), errorSection(errorCodes)]
  return { 'docs/endpoints.md': parts.join('\n\n') }
}

const rowOf = ({ operation: { traits, output }, spec, route }) => [
  code(route),
  spec.summary,
  code(traits.scope) +
    (traits.readersToo ? ' (`read` if nothing writes)' : '') +
    (traits.narrow ? '; narrow tokens' : ''),
  requestOf(spec),
  responseOf(output, spec),
]

/** Endpoints that differ only in their route share a row. */
const mergeEqualRows = (rows) => {
  const merged = new Map()
  for (const [route, ...cells] of rows) {
    const key = cells.join('|')
    merged.set(key, [merged.has(key) ? `${merged.get(key)[0]}, ${route}` : route, ...cells])
  }
  return [...merged.values()]
}

/** A long response that the previous row has too is not repeated. */
const withoutRepeatedResponse = (row, at, rows) => {
  const response = row.at(-1)
  const isRepeated = response === rows[at - 1]?.at(-1) && response.split(', ').length > 4
  return isRepeated ? row.with(-1, 'as above') : row
}

const requestOf = ({ input: { properties, required = [] }, takesFile }) => {
  const hasFilters = FILTERS.every((name) => name in properties)
  const fields = Object.keys(properties)
    .filter((name) => !(takesFile && name === 'bytes') && !(hasFilters && FILTERS.includes(name)))
    .map((name) => (required.includes(name) ? `**${code(name)}**` : code(name)))
  return [hasFilters && '[filters](http-api.md#lists)', ...fields, takesFile && 'the bytes as the body']
    .filter(Boolean)
    .join(', ')
}

const responseOf = (declared, { op, output, responseTypes }) => {
  if (responseTypes.includes('text/event-stream')) return '[events](live-queries.md#over-http)'
  if (!responseTypes.includes('application/json')) return 'bytes'
  // The gateway describes these responses itself.
  if (op === undefined || declared.tags.irregular) return Object.keys(output.properties).map(code).join(', ')
  if (declared.typeName === 'TransferStatus') return '[job status](http-api.md#jobs)'
  return listedFields(declared)
    .map(({ name }) => code(name))
    .join(', ')
}
