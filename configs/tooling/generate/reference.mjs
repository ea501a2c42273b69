/** The page of the manual that lists all endpoints. */
import { httpNameOf, listedFields } from './names.mjs'

const HEADINGS = {
  Sql: 'Statements',
  Schema: 'Schemas',
  Database: 'Databases',
  Monitor: 'Usage and health',
  Key: 'Keys and tokens',
  Job: 'Jobs',
  File: 'Files in parts',
  Backup: 'Backups',
  History: 'History and branches',
}

const INTRODUCTION = `# Endpoints

This page lists each operation of the [HTTP API](http-api.md), and the [scope](http-api.md#who-may-do-what) that it requires. \`GET /openapi.json\` describes each field.

Bold fields are required. A field in braces, such as \`{name}\`, goes into the path. For \`POST\`, send the other fields as a JSON body. For \`GET\` and \`DELETE\`, send the other fields in the query string.
For filters such as \`match\` and \`label\`, see [Lists](http-api.md#lists).
A [narrow token](customers.md#tokens-for-a-browser) is meant for browsers, and can only read and write rows. The token works only on the endpoints marked "narrow tokens".
No API key has the scope \`operator\`. Use the [command](../apps/cli/README.md) on a node for such operations.`

export const referenceFiles = (all) => {
  const operations = all.filter(({ traits }) => traits.http)
  const sections = [...new Set(operations.map(({ area }) => area))].map((area) =>
    [
      `## ${HEADINGS[area] ?? area}\n`,
      '| endpoint | does | scope | request | response |',
      '|---|---|---|---|---|',
      ...operations.filter((operation) => operation.area === area).map(rowOf),
    ].join('\n'),
  )
  return { 'docs/endpoints.md': [INTRODUCTION, ...sections].join('\n\n') }
}

const rowOf = ({ summary, traits: { http, scope, readersToo, narrow }, input, output }) => {
  const cells = [
    `\`${http}\``,
    summary,
    (readersToo ? `\`${scope}\` (\`read\` if nothing writes)` : `\`${scope}\``) + (narrow ? '; narrow tokens' : ''),
    listedFields(input).map(requestField).join(', '),
    responseOf(output),
  ]
  return `| ${cells.join(' | ')} |`
}

const requestField = (field) => {
  if (field.tags.form === 'statement') return '**`sql`**, `args`'
  if (field.primitive === 'unknown') return 'the bytes as the body'
  return field.isOptional || field.tags.default ? `\`${httpNameOf(field)}\`` : `**\`${httpNameOf(field)}\`**`
}

const responseOf = (output) => {
  if (output.tags.irregular) return '[described here](http-api.md#endpoints)'
  if (output.typeName === 'TransferStatus') return 'the status of a [job](http-api.md#jobs)'
  return listedFields(output)
    .map(({ name }) => `\`${name}\``)
    .join(', ')
}
