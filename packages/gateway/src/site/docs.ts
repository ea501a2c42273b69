import { ENDPOINTS } from '../endpoints/all.js'
import type { EndpointSpec } from '../endpoints/endpoint.js'
import { FILE_ENDPOINTS } from '../endpoints/files.js'
import { LIBSQL_SPECS } from '../libsql/specs.js'
import type { HttpResponse } from '../request/request.js'
import { createPage, escapeHtml } from './page.js'

/** A page that lists the endpoints. */
export const createDocs = (version: string): HttpResponse =>
  createPage(
    'dbcluster HTTP API',
    `<h1>HTTP API</h1>
<p class="dim">dbcluster ${escapeHtml(version)} · <a href="/">Dashboard</a> · <a href="/openapi.json">OpenAPI description</a></p>
<section><p>Every endpoint needs an API key or a JWT, as <code>X-API-Key: …</code> or <code>Authorization: Bearer …</code>.</p>
<pre>curl http://127.0.0.1:8080/v1/database/query -H "X-API-Key: $KEY" -H 'Content-Type: application/json' \\
  -d '{"database":"users","sql":"SELECT 1 AS one"}'</pre></section>
<section><dl>
${[...ENDPOINTS, ...FILE_ENDPOINTS, ...LIBSQL_SPECS].map(entry).join('\n')}
</dl></section>
<p>Without a key: <a href="/healthz">/healthz</a>, <a href="/readyz">/readyz</a>, <a href="/metrics">/metrics</a>.
Errors: <code>{"error":{"code","message","hint","request_id"}}</code>.</p>`,
  )

const entry = ({ method, path, input, summary }: EndpointSpec): string => {
  const required = new Set<string>(input.required)
  const fields = Object.keys(input.properties).map((name) => `<code>${name}${required.has(name) ? '' : '?'}</code>`)
  const fieldList = fields.length === 0 ? '' : ` <small>${fields.join(', ')}</small>`
  return `<dt><code>${method} ${escapeHtml(path)}</code>${fieldList}</dt><dd>${escapeHtml(summary)}</dd>`
}
