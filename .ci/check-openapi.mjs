/**
 * Generates a client from the OpenAPI document with openapi-typescript, which validates the document first, and compiles a program
 * that uses it.
 */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { build } from 'esbuild'
import generate, { astToString } from 'openapi-typescript'
import { attempt, createReport, ROOT, run, withTempDir } from './check-report.mjs'

/** The root has the TypeScript that tools use as a library. The packages have the fast one. */
const TSC = join(ROOT, 'packages/protocol/node_modules/.bin/tsc')

const PRINT_DOCUMENT = `
import { createOpenApi } from './src/site/openapi.ts'
console.log(JSON.stringify(createOpenApi('0')))
`

const PROGRAM = `
import type { operations } from './api.js'
type Id = 'query' | 'batch' | 'createTable' | 'libsqlBatch'
type Sent<I extends Id> = operations[I]['requestBody']['content']['application/json']
type Received<I extends Id> = operations[I]['responses'][200]['content']

export const query: Sent<'query'> = { database: 'users', sql: 'SELECT ?', args: [1] }
// @ts-expect-error it lacks the statement
export const incomplete: Sent<'query'> = { database: 'users' }
export const rows: Received<'query'>['application/json'] = { items: [{ a: 1 }], count: 1, columns: ['a'], rows: [[1]] }
export const node = (tagged: Received<'query'>['application/vnd.dbcluster+json']): string => tagged.meta.served_by
export const created: Received<'createTable'>['application/json'] = { rows_affected: 0 }
export const failed: Received<'batch'>['application/json'] = { results: [{ error: { code: 'SQL_ERROR', message: '' } }] }
export const nested: Sent<'libsqlBatch'> = {
  batch: { steps: [{ stmt: { sql: '' }, condition: { type: 'not', cond: { type: 'not', cond: { type: 'ok', step: 0 } } } }] },
}
`

const readDocument = async (dir) => {
  const outfile = join(dir, 'document.mjs')
  await build({
    stdin: { contents: PRINT_DOCUMENT, resolveDir: join(ROOT, 'packages/gateway') },
    outfile,
    bundle: true,
    format: 'esm',
    platform: 'node',
    conditions: ['@dbcluster/source'],
    banner: { js: "const require = process.getBuiltinModule('node:module').createRequire(import.meta.url);" },
    logLevel: 'error',
  })
  return JSON.parse(run(process.execPath, [outfile]))
}

const report = createReport()
await report.check('a client that is generated from the OpenAPI document compiles', () =>
  withTempDir(async (dir) => {
    writeFileSync(join(dir, 'api.ts'), astToString(await generate(await readDocument(dir))))
    writeFileSync(join(dir, 'program.ts'), PROGRAM)
    const compilerOptions = { strict: true, noEmit: true, module: 'preserve', types: [], lib: ['es2022'] }
    writeFileSync(join(dir, 'tsconfig.json'), JSON.stringify({ compilerOptions }))
    const { status, stdout, stderr } = attempt(TSC, ['--pretty', 'false'], { cwd: dir })
    return status === 0 ? [] : [stdout || `tsc failed: ${stderr}`]
  }),
)
report.finish()
