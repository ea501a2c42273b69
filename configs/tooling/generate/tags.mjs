/** Reads the description and the tags in the comment of a declaration. packages/protocol/src/operations/README.md lists the tags. */
import { createRequire } from 'node:module'
import { compileFunction } from 'node:vm'
import { build } from 'esbuild'

/** These tags are keywords of JSON Schema. Like `schema`, each takes an expression. */
const KEYWORDS =
  'minimum maximum minLength maxLength minItems maxItems maxProperties pattern format title examples'.split(' ')
const TEXT_TAGS = ['default', 'level', 'http', 'form', 'option', 'guess', 'listed', 'unlisted', 'irregular']

/** An expression may use the exports of these modules. None of them may import a generated file. */
const MODULES = [
  'limits',
  'records/ballot',
  'operations/results/jobs',
  'records/key-record',
  'settings/settings',
  'settings/settings-schema',
]

/** The constants of the protocol, by name. */
export const loadConstants = async (resolveDir) => {
  const contents = MODULES.map((name) => `export * from './${name}.ts'`).join('\n')
  const options = { bundle: true, write: false, format: 'cjs', packages: 'external' }
  const { outputFiles } = await build({ stdin: { contents, resolveDir }, ...options })
  const module = {}
  compileFunction(outputFiles[0].text, ['module', 'require'])(module, createRequire(`${resolveDir}/`))
  return module.exports
}

/** An error with the file and line of a syntax node. */
export const faultAt = (node, message) => {
  const file = node.getSourceFile()
  return new Error(`${file.fileName}:${file.getLineAndCharacterOfPosition(node.getStart()).line + 1}: ${message}`)
}

/** The tags of a syntax node by name, and its `description`. A tag without a value is `true`. */
export const readTags = (node, constants) => {
  const comment = node?.jsDoc?.at(-1).getText().slice(3, -2) ?? ''
  const [text, ...parts] = comment.replaceAll(/\s*\n\s*\*? */g, ' ').split(' @')
  const description = text.trim().replaceAll(/\{@link (.+?)\}/g, '`$1`')
  const tags = parts.map((part) => {
    const [, name, value] = /^(\w*)\s*(.*?)\s*$/.exec(part)
    if (TEXT_TAGS.includes(name)) return [name, value || true]
    if (name !== 'schema' && !KEYWORDS.includes(name)) throw faultAt(node, `@${name} is no tag`)
    const result = compileFunction(`return ${value}`, [], { contextExtensions: [constants] })()
    if (result === undefined || Number.isNaN(result)) throw faultAt(node, `@${name} ${value} is ${result}`)
    return [name, result]
  })
  return { ...(description && { description }), ...Object.fromEntries(tags) }
}

/** The tags that are keywords of JSON Schema. */
export const keywordsOf = (tags) => Object.fromEntries(Object.entries(tags).filter(([name]) => KEYWORDS.includes(name)))

/** The value of `@default`, if it is a literal and no sentence. */
export const defaultOf = (tags) =>
  /^('\w+'|\d+|true|false)$/.test(tags.default) ? JSON.parse(tags.default.replaceAll("'", '"')) : undefined
