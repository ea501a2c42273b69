/** `node --conditions=@dbcluster/source --import=THIS_FILE program.ts` runs a program from the sources, outside of jest. */
import { existsSync, readFileSync } from 'node:fs'
import { register } from 'node:module'
import { isMainThread } from 'node:worker_threads'
import { transformSync } from '@swc/core'

if (isMainThread) register(import.meta.url)

export const resolve = (specifier, context, next) => {
  const source = specifier.replace(/^(\..*)\.js$/, '$1.ts')
  return next(source !== specifier && existsSync(new URL(source, context.parentURL)) ? source : specifier, context)
}

export const load = (url, context, next) => {
  if (!url.endsWith('.ts')) return next(url, context)
  const jsc = { target: 'es2022', parser: { syntax: 'typescript' }, experimental: { keepImportAttributes: true } }
  const { code } = transformSync(readFileSync(new URL(url), 'utf8'), { jsc, swcrc: false })
  return { format: 'module', source: code, shortCircuit: true }
}
