/** Writes the documented exports of the SDK in TypeScript's notation, with the types as the compiler has resolved them. */
import { join } from 'node:path'
import ts from 'typescript'
import { ROOT } from '../check-report.mjs'
import { key, object } from './notation.mjs'
import { documentedNames } from './promise.mjs'

const { TypeFlags: Type, SymbolFlags: Kind, ObjectFlags } = ts
/** A longer text is a message or a pattern, whose words are no promise. */
const LITERAL_MAX_CHARS = 60

/** The entry points that the manual describes. The other packages promise only their examples, which check-examples.mjs compiles. */
const ENTRIES = {
  '@dbcluster/client': join(ROOT, 'packages/client/src/index.ts'),
  '@dbcluster/client/libp2p': join(ROOT, 'packages/client/src/libp2p.ts'),
  'dbcluster/testing': join(ROOT, 'apps/cli/src/testing/index.ts'),
}

/** The exports that the manual names, and all types that they lead to. */
export const describeExports = () => {
  const base = ts.readConfigFile(join(ROOT, 'tsconfig.base.json'), ts.sys.readFile).config.compilerOptions
  const { options } = ts.convertCompilerOptionsFromJson(base, ROOT)
  const types = { types: ['node'], typeRoots: [join(ROOT, 'node_modules/@types')] }
  const host = { ...ts.createCompilerHost(options), jsDocParsingMode: ts.JSDocParsingMode.ParseNone }
  const program = ts.createProgram({ rootNames: Object.values(ENTRIES), options: { ...options, ...types }, host })
  const checker = program.getTypeChecker()
  const printer = new Printer(program)
  const documented = documentedNames()
  const modules = Object.entries(ENTRIES).map(([entry, file]) => {
    const exported = checker
      .getExportsOfModule(checker.getSymbolAtLocation(program.getSourceFile(file)))
      .map((one) => ({ name: one.name, symbol: one.flags & Kind.Alias ? checker.getAliasedSymbol(one) : one }))
      .sort((a, b) => (a.name < b.name ? -1 : 1))
    for (const { symbol } of exported) if (symbol.flags & Kind.Type) printer.reserve(symbol)
    return { entry, exported: exported.filter(({ name }) => documented.has(name)) }
  })
  const texts = modules.map(({ entry, exported }) => {
    const lines = exported.flatMap(({ name, symbol }) => {
      const local = symbol.flags & Kind.Type ? printer.declare(symbol) : undefined
      return [
        ...(symbol.flags & Kind.Value ? [`const ${name}: ${printer.print(checker.getTypeOfSymbol(symbol))}`] : []),
        ...(local === undefined ? [] : [`export { ${local === name ? name : `${local} as ${name}`} }`]),
      ]
    })
    return `declare module '${entry}' ${object(lines, 0)}`
  })
  const declared = [...printer.declared].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, text]) => text)
  return `${[...texts, ...declared].join('\n')}\n`
}

/** Prints types. Each type of ours that has a name is declared once, under a name that no other type has. */
class Printer {
  declared = new Map()
  #names = new Map()
  #symbols = new Map()

  constructor(program) {
    this.program = program
    this.checker = program.getTypeChecker()
  }

  /** Gives a symbol its name. Exported symbols come first, so they keep their own. */
  reserve(symbol) {
    if (this.#names.has(symbol)) return this.#names.get(symbol)
    const taken = new Set(this.#names.values())
    const isFree = (name) => !taken.has(name) && !this.checker.resolveName(name, undefined, Kind.Type, false)
    let name = symbol.name
    for (let count = 2; !isFree(name); count++) name = `${symbol.name}_${count}`
    this.#names.set(symbol, name)
    const type = this.checker.getDeclaredTypeOfSymbol(symbol)
    const isPlain = type.flags & (Type.Object | Type.UnionOrIntersection) && !this.#parameters(symbol)
    if (isPlain && !this.#symbols.has(type)) this.#symbols.set(type, symbol)
    return name
  }

  declare(symbol) {
    const name = this.reserve(symbol)
    if (this.declared.has(name)) return name
    // The type may contain itself.
    this.declared.set(name, '')
    const type = this.checker.getDeclaredTypeOfSymbol(symbol)
    const isAlias = (this.#symbols.get(type) ?? symbol) !== symbol
    const text = isAlias ? this.print(type) : this.#expand(type, [])
    this.declared.set(name, `type ${name}${this.#parameters(symbol)} = ${text}`)
    return name
  }

  print(type, within = []) {
    if (this.#symbols.has(type)) return this.declare(this.#symbols.get(type))
    if (isOurs(type.aliasSymbol)) return this.declare(type.aliasSymbol) + this.#list(type.aliasTypeArguments, within)
    if (isNominal(type) && isOurs(type.symbol))
      return this.declare(type.symbol) + this.#list(this.#argumentsOf(type), within)
    // A type without a name may contain itself.
    return within.includes(type) ? 'any' : this.#expand(type, [...within, type])
  }

  #expand(type, within) {
    const { checker } = this
    if (type.flags & Type.Boolean) return 'boolean'
    if (type.isUnion()) return this.#union(type, within)
    // The value of a limit or of a default is no promise.
    if (type.isNumberLiteral()) return 'number'
    if (type.isStringLiteral()) return type.value.length > LITERAL_MAX_CHARS ? 'string' : JSON.stringify(type.value)
    if (type.flags & Type.StringLike) return 'string'
    if (type.flags & Type.ESSymbolLike) return 'symbol'
    if (type.isTypeParameter()) return type.isThisType ? this.print(type.getConstraint(), within) : type.symbol.name
    // Computed from a type parameter.
    if (type.flags & Type.Instantiable) return 'any'
    if (!(type.flags & (Type.Object | Type.Intersection))) return checker.typeToString(type)
    if (checker.isArrayType(type) || checker.isTupleType(type)) {
      return `Array<${this.print(type.getNumberIndexType() ?? checker.getNeverType(), within)}>`
    }
    // What a schema of TypeBox accepts is recorded as its type, and as part of the wire or of a route.
    if (type.getProperty('static') && type.getProperty('params')) return 'npm.TSchema'
    if (isForeign(type)) {
      const isGlobal = this.program.isSourceFileDefaultLibrary(fileOf(type.symbol))
      const hasArguments = isGlobal && !type.symbol.name.endsWith('8Array')
      return `${isGlobal ? '' : 'npm.'}${type.symbol.name}${hasArguments ? this.#list(this.#argumentsOf(type), within) : ''}`
    }
    const parts = type.isIntersection() ? type.types : (type.getBaseTypes() ?? [])
    const primitive = parts.find((part) => part.flags & (Type.StringLike | Type.NumberLike))
    if (primitive) return this.print(primitive, within)
    const bases = parts.filter(isForeign)
    return [...bases.map((base) => this.print(base, within)), this.#object(type, bases, within)].join(' & ')
  }

  #union(type, within) {
    const rest = this.checker.getNonNullableType(type)
    const isNamed = rest !== type && !within.includes(rest) && (this.#symbols.has(rest) || isOurs(rest.aliasSymbol))
    const parts = isNamed
      ? [rest, ...type.types.filter(({ flags }) => flags & (Type.Null | Type.Undefined))]
      : type.types
    const texts = new Set(parts.map((part) => (part.isNumberLiteral() ? `${part.value}` : this.print(part, within))))
    if (texts.has('true') && texts.delete('false')) texts.add('boolean').delete('true')
    return [...texts]
      .map((text) => (text.startsWith('(') || text.startsWith('<') ? `(${text})` : text))
      .sort()
      .join(' | ')
  }

  #object(type, bases, within) {
    const { checker } = this
    const members = checker
      .getPropertiesOfType(type)
      .filter((member) => isPublic(member) && (isOurs(member) || !bases.some((base) => base.getProperty(member.name))))
      // A class has the static members of Error, too.
      .filter((member) => !(type.symbol?.flags & Kind.Class) || isOurs(member))
      .map((member) => `${key(member.name)}${this.#typed(member, member.flags & Kind.Optional, within)}`)
      .sort()
    const indexes = checker.getIndexInfosOfType(type).map((index) => `[key: string]: ${this.print(index.type, within)}`)
    const calls = type.getCallSignatures().map((call) => this.#signature(call, within))
    const constructors = type.getConstructSignatures().map((call) => `new ${this.#signature(call, within).join(': ')}`)
    const others = [...constructors, ...indexes.slice(0, 1), ...members]
    if (calls.length === 1 && others.length === 0) return calls[0].join(' => ')
    return object([...calls.map((call) => call.join(': ')), ...others])
  }

  #signature(signature, within) {
    const parameters = signature.parameters.map((parameter) => {
      const node = parameter.valueDeclaration
      const isOptional = node !== undefined && ts.isParameter(node) && this.checker.isOptionalParameter(node)
      const name = parameter.name.startsWith('__') ? 'options' : parameter.name
      return `${node?.dotDotDotToken ? '...' : ''}${name}${this.#typed(parameter, isOptional, within)}`
    })
    const generic = signature.typeParameters?.map(({ symbol }) => symbol.name).join(', ')
    return [`${generic ? `<${generic}>` : ''}(${parameters.join(', ')})`, this.print(signature.getReturnType(), within)]
  }

  #typed(symbol, isOptional, within) {
    const text = this.print(this.checker.getTypeOfSymbol(symbol), within)
    return isOptional
      ? `?: ${text.replace(/^undefined \| /, '').replace(/ \| undefined(?=( \| \w+)*$)/, '')}`
      : `: ${text}`
  }

  #argumentsOf(type) {
    return type.target?.typeParameters?.map((_, index) => this.checker.getTypeArguments(type)[index])
  }

  #list(types, within) {
    return types?.length ? `<${types.map((type) => this.print(type, within)).join(', ')}>` : ''
  }

  #parameters(symbol) {
    const parameters = symbol.declarations.find((node) => node.typeParameters)?.typeParameters
    return parameters ? `<${parameters.map(({ name }) => name.text).join(', ')}>` : ''
  }
}

const fileOf = (symbol) => symbol?.declarations?.[0]?.getSourceFile()
const isOurs = (symbol) => fileOf(symbol)?.fileName.includes('/node_modules/') === false
const isNominal = (type) => Boolean((type.target ?? type).objectFlags & ObjectFlags.ClassOrInterface)
const isForeign = (type) => isNominal(type) && !isOurs(type.symbol)
/** A member with the tag `@internal` is no promise. */
const isPublic = ({ name, valueDeclaration: node }) =>
  !/^(#|__[#@]|prototype$)/.test(name) &&
  !node?.getFullText().slice(0, node.getLeadingTriviaWidth()).includes('@internal') &&
  !(node && ts.getCombinedModifierFlags(node) & ts.ModifierFlags.NonPublicAccessibilityModifier)
