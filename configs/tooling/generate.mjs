/**
 * Writes all that follows from the declarations in packages/protocol/src/operations, and the manual's lists of routes and error codes.
 *
 *   --check    writes nothing, and fails if a file is out of date
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { parseArgs } from 'node:util'
import { readDeclarations } from './generate/read-declarations.mjs'
import { readGateway } from './generate/read-gateway.mjs'
import { referenceFiles } from './generate/reference.mjs'
import { schemaFiles } from './generate/schemas.mjs'
import { sdkFiles } from './generate/sdk-types.mjs'
import { tableFiles } from './generate/tables.mjs'

const ROOT = fileURLToPath(new URL('../..', import.meta.url))
const NOTICE = 'Written by `pnpm generate` from packages/protocol/src/operations. Do not edit.'
const PAGE_NOTICE = 'Written by `pnpm generate`. Do not edit.'

const { check } = parseArgs({ options: { check: { type: 'boolean' } } }).values

const write = (files) => {
  for (const [name, content] of Object.entries(files)) {
    const path = join(ROOT, name)
    const text = name.endsWith('.md') ? `${content}\n\n<!-- ${PAGE_NOTICE} -->\n` : `// ${NOTICE}\n${content}\n`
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
}

const operations = await readDeclarations(join(ROOT, 'packages/protocol/src'))
for (const make of [tableFiles, schemaFiles, sdkFiles]) write(make(operations))
// The gateway imports the files above, so it has the right routes only if they are up to date.
if (!process.exitCode) write(referenceFiles(operations, await readGateway(join(ROOT, 'packages/gateway/src'))))
