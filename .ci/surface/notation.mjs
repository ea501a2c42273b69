/**
 * The notation of the record: TypeScript's own. `declare module` lists names that users write, and `type` declares what
 * they refer to. This file writes its objects, and reads it with TypeScript's parser.
 */
import ts from 'typescript'

const LINE_MAX_CHARS = 100

/** The name of a member, in quotes where it needs them. */
export const key = (name) => (/^[A-Za-z_$][\w$]*$/.test(name) ? name : JSON.stringify(name))

/** Members in braces: on one line where they fit. */
export const object = (members, lineMaxChars = LINE_MAX_CHARS) => {
  const line = members.length === 0 ? '{}' : `{ ${members.join('; ')} }`
  if (line.length <= lineMaxChars && !line.includes('\n')) return line
  return `{\n${members.join('\n').replace(/^/gm, '  ')}\n}`
}

/**
 * Reads a record, given as texts by file.
 * @returns `modules` (name -> `{ file, values, types }`) and `types` (name -> `{ file, type }`). A type is one of
 * `{ atom }`, `{ name, args }`, `{ union }` and `{ members, calls, constructors, bases }`.
 */
export const parseRecord = (texts) => {
  const record = { modules: new Map(), types: new Map() }
  for (const [file, text] of Object.entries(texts)) {
    const source = ts.createSourceFile(`${file}.d.ts`, text, ts.ScriptTarget.Latest, true)
    const [fault] = source.parseDiagnostics
    if (fault) throw new Error(`the record of ${file} cannot be read at: ${text.slice(fault.start, fault.start + 80)}`)
    for (const node of source.statements) {
      if (ts.isTypeAliasDeclaration(node)) record.types.set(node.name.text, { file, type: parseType(node.type) })
      else record.modules.set(node.name.text, { file, ...parseModule(node.body.statements) })
    }
  }
  return record
}

const parseModule = (statements) => {
  const [values, types] = [new Map(), new Map()]
  for (const { declarationList, exportClause } of statements) {
    for (const { name, type } of declarationList?.declarations ?? []) values.set(name.text, parseType(type))
    for (const { name, propertyName = name } of exportClause?.elements ?? []) {
      types.set(name.text, { name: propertyName.text, args: [] })
    }
  }
  return { values, types }
}

const parseType = (node) => {
  if (ts.isParenthesizedTypeNode(node)) return parseType(node.type)
  if (ts.isUnionTypeNode(node)) return { union: node.types.map(parseType) }
  if (ts.isFunctionTypeNode(node)) return { ...parseMembers([]), calls: [parseSignature(node)] }
  if (ts.isTypeLiteralNode(node)) return parseMembers(node.members)
  if (ts.isIntersectionTypeNode(node)) {
    const parts = node.types.map(parseType)
    return { ...parts.at(-1), bases: parts.slice(0, -1) }
  }
  if (!ts.isTypeReferenceNode(node)) return { atom: node.getText() }
  const name = node.typeName.getText()
  const isParameter = ts.findAncestor(node, (outer) => outer.typeParameters?.some((one) => one.name.text === name))
  return isParameter ? { atom: 'any' } : { name, args: node.typeArguments?.map(parseType) ?? [], text: node.getText() }
}

const parseMembers = (nodes) => ({
  bases: [],
  calls: nodes.filter(ts.isCallSignatureDeclaration).map(parseSignature),
  constructors: nodes.filter(ts.isConstructSignatureDeclaration).map(parseSignature),
  members: new Map([
    ...nodes.filter(ts.isPropertySignature).map((node) => [node.name.text, parseSlot(node)]),
    ...nodes.filter(ts.isIndexSignatureDeclaration).map((node) => ['*', { ...parseSlot(node), isOptional: true }]),
  ]),
})

const parseSignature = ({ parameters, type }) => ({
  parameters: parameters.map((node) => ({ name: node.name.getText(), ...parseSlot(node) })),
  result: parseType(type),
})

const parseSlot = ({ type, questionToken, dotDotDotToken }) => ({
  type: parseType(type),
  isOptional: Boolean(questionToken ?? dotDotDotToken),
})
