import { fileError, lineAt } from './file-error.js'
import type { MigrationSource } from './tool-order.js'
import type { FileStatement } from './up-statements.js'

const DOLLAR = /\$\{[^{}\n]{1,200}\}/
const LIQUIBASE = /^--\s*liquibase formatted sql/im
/** Tools that replace placeholders, also inside of quotes, and how to recognize their files. */
const TEMPLATES = [
  { tool: 'Flyway', inName: /^V\d[\d._]*__/, placeholder: DOLLAR },
  { tool: 'Liquibase', inText: LIQUIBASE, placeholder: DOLLAR },
  { tool: 'MyBatis', inText: /^--\s*\/\/\s*@UNDO/im, placeholder: DOLLAR },
  { tool: 'tern', inText: /^---- create above \/ drop below/m, placeholder: /\{\{[^{}\n]{1,200}\}\}/ },
]
const LIQUIBASE_CONDITION =
  /^--\s*(?:precondition|ignoreLines|changeset .*\s(?:(?:context|contextFilter|labels|dbms):|(?:ignore|runAlways):true))/im

/** Refuses a file whose own tool would run other SQL than the file has. @throws DbClusterError `FILE_INVALID` */
export const refuseTemplates = (
  { name, file }: MigrationSource,
  text: string,
  statements: readonly FileStatement[],
): void => {
  const condition = LIQUIBASE.test(text) ? LIQUIBASE_CONDITION.exec(text) : null
  if (condition !== null) {
    const position = { file, line: lineAt(text, condition.index) }
    throw fileError(position, 'conditions of Liquibase are not supported', 'remove the condition, or the change set')
  }
  const template = TEMPLATES.find(({ inName, inText }) => inName?.test(name) ?? inText?.test(text))
  if (template === undefined) return
  for (const { tokens, line } of statements) {
    const [found] = template.placeholder.exec(tokens.join('')) ?? []
    if (found === undefined) continue
    const hint = `write the value into the file; to keep this text, split it: '${found[0]}' || '${found.slice(1)}'`
    throw fileError({ file, line }, `${found} is a placeholder of ${template.tool}, which is not supported`, hint)
  }
}
