/**
 * Writes all that follows from the declarations in packages/protocol/src/operations.
 *
 *   --check    writes nothing, and fails if a file is out of date
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { parseArgs } from 'node:util'
import { readDeclarations } from './generate/read-declarations.mjs'
import { referenceFiles } from './generate/reference.mjs'
import { schemaFiles } from './generate/schemas.mjs'
import { sdkFiles } from './generate/sdk-types.mjs'
import { tableFiles } from './generate/tables.mjs'

const ROOT = fileURLToPath(new URL('../..', import.meta.url))
const NOTICE = 'Written by `pnpm generate` from packages/protocol/src/operations. Do not edit.'

const { check } = parseArgs({ options: { check: { type: 'boolean' } } }).values
const operations = await readDeclarations(join(ROOT, 'packages/protocol/src'))
const files = [tableFiles, schemaFiles, sdkFiles, referenceFiles].flatMap((make) => Object.entries(make(operations)))

for (const [name, content] of files) {
  const path = join(ROOT, name)
  const text = name.endsWith('.md') ? `${content}\n\n<!-- ${NOTICE} -->\n` : `// ${NOTICE}\n${content}\n`
  if (existsSync(path) && readFileSync(path, 'utf8') === text) continue
  if (check) {
    console.error(`${name} is out of date: run pnpm generate`)
    process.exitCode = 1
  } else {
    mkdirSync(dirname(path), { recursive: true })
    writeFileSync(path, text)
    console.log(`wrote ${name}`)
  }
}
