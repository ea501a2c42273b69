/**
 * Reads the interface `Declarations` into plain data, with TypeScript's compiler.
 *
 * An operation is `{ name, area, summary, details, traits, input, output }`. The last two are shapes. A shape has `tags`, and one of:
 * `primitive`, `literal`, `choices` of a union, `items` of an array, `values` of a record, or `fields` of an object. An interface also
 * has `typeName`. A field is a shape with `name` and `isOptional`.
 */
import { basename, join } from 'node:path'
import ts from 'typescript'
import { faultAt, loadConstants, readTags } from './tags.mjs'

const OPTIONS = { strict: true, module: ts.ModuleKind.NodeNext, lib: ['lib.es2022.d.ts'], types: [] }

/** All operations, in the order of their declarations. */
export const readDeclarations = async (sources) => {
  const files = ['declaration.ts', 'field-traits.ts'].map((name) => join(sources, 'operations', name))
  const program = ts.createProgram(files, OPTIONS)
  const checker = program.getTypeChecker()
  const exported = files.flatMap((file) => checker.getExportsOfModule(program.getSourceFile(file).symbol))
  const typeNamed = (name) => checker.getDeclaredTypeOfSymbol(exported.find((symbol) => symbol.name === name))
  const reader = new Reader({
    checker,
    constants: await loadConstants(sources),
    traits: typeNamed('OperationTraits')
      .getProperties()
      .map(({ name }) => name),
    forms: typeNamed('FieldForm').types.map(({ value }) => value),
  })
  return typeNamed('Declarations')
    .getProperties()
    .map((symbol) => reader.operation(symbol))
}

class Reader {
  constructor(components) {
    Object.assign(this, components)
  }

  operation(symbol) {
    const [node] = symbol.declarations
    const { tags, fields } = this.#field(symbol)
    const { traits, input, output } = Object.fromEntries(fields.map((field) => [field.name, field]))
    if (!(tags.description && traits && input && output))
      throw faultAt(node, 'an operation needs a comment, traits, input and output')
    const unknown = traits.fields.find(({ name }) => !this.traits.includes(name))
    if (unknown) throw faultAt(node, `${unknown.name} is no trait`)
    const [, summary, details] = /^(.*?)\.?(?:\. (.*))?$/.exec(tags.description)
    const values = Object.fromEntries(traits.fields.map(({ name, literal }) => [name, literal]))
    const area = node.parent.name.text.replace(/Operations$/, '')
    return { name: symbol.name, area, summary, details, traits: values, input, output }
  }

  #field(symbol) {
    // A field of a `Record` with fixed keys has no declaration.
    const { name, flags, declarations: [node] = [] } = symbol
    const shape = this.#shape(this.checker.getTypeOfSymbol(symbol), node?.type)
    const isSetting = node && basename(node.getSourceFile().fileName) === 'settings.ts'
    const tags = { ...shape.tags, ...readTags(node, this.constants), ...(isSetting && this.#settingTags(name)) }
    if (tags.form && !this.forms.includes(tags.form)) throw faultAt(node, `${tags.form} is no form`)
    if (tags.level && !Number.isInteger(Number(String(tags.level)))) throw faultAt(node, '@level takes a number')
    return { ...shape, name, isOptional: Boolean(flags & ts.SymbolFlags.Optional), tags }
  }

  /** A setting has a row in the table of settings, in place of tags. */
  #settingTags(name) {
    const { SETTINGS, SETTINGS_CHANGE_FIELDS, SETTINGS_FIELDS } = this.constants
    return { level: SETTINGS[name].level, schema: SETTINGS_CHANGE_FIELDS[name], resultSchema: SETTINGS_FIELDS[name] }
  }

  /** The compiler forgets the aliases of primitive types and the order of unions. `node`, the type as it is written, has both. */
  #shape(type, node) {
    const alias = node?.typeName && !node.typeArguments && this.#aliasNamed(node.typeName)
    if (alias) {
      const shape = this.#shape(type, alias.type)
      return { ...shape, tags: { ...shape.tags, ...readTags(alias, this.constants) } }
    }
    if (type.flags & ts.TypeFlags.Undefined) return { primitive: 'undefined', tags: {} }
    const choices = this.#choices(type, node).filter(({ primitive }) => primitive !== 'undefined')
    return choices.length === 1 ? choices[0] : { choices, tags: {} }
  }

  #choices(type, node) {
    const { checker } = this
    if (node && ts.isUnionTypeNode(node))
      return node.types.map((one) => this.#shape(checker.getTypeFromTypeNode(one), one))
    const list = node?.objectType && checker.getTypeFromTypeNode(node.objectType)
    const all =
      list && checker.isTupleType(list) ? checker.getTypeArguments(list) : type.isUnion() ? type.types : [type]
    const others = all.filter(({ flags }) => !(flags & ts.TypeFlags.BooleanLiteral))
    const parts = all.length - others.length === 2 ? [checker.getBooleanType(), ...others] : all
    return parts.map((part) => ({ tags: {}, ...this.#single(part, node) }))
  }

  #single(type, node) {
    const { checker } = this
    if (type.isLiteral()) return { literal: type.value }
    if (type.flags & ts.TypeFlags.BooleanLiteral) return { literal: type.intrinsicName === 'true' }
    if (type.intrinsicName === 'error') throw faultAt(node, 'this type does not compile')
    if (type.symbol?.name === 'Uint8Array') return { primitive: 'unknown' }
    if (!(type.flags & ts.TypeFlags.Object || type.isIntersection())) return { primitive: checker.typeToString(type) }
    if (checker.isArrayType(type)) return { items: this.#shape(type.getNumberIndexType(), elementOf(node)) }
    if (type.getStringIndexType()) return { values: this.#shape(type.getStringIndexType(), elementOf(node)) }
    const fields = [...new Set(namesOf(type))].map((name) => this.#field(type.getProperty(name)))
    if (!type.isClassOrInterface()) return { fields }
    const { description } = readTags(type.symbol.declarations[0], this.constants)
    return { fields, typeName: type.symbol.name, typeDescription: description }
  }

  #aliasNamed(name) {
    const symbol = this.checker.getSymbolAtLocation(name)
    const { declarations } = symbol.flags & ts.SymbolFlags.Alias ? this.checker.getAliasedSymbol(symbol) : symbol
    return declarations?.find(ts.isTypeAliasDeclaration)
  }
}

/** The names of the fields, the inherited ones first. */
const namesOf = (type) => [
  ...(type.types ?? type.getBaseTypes() ?? []).flatMap(namesOf),
  ...type.getProperties().map(({ name }) => name),
]

/** The `T` in `readonly T[]` and in `Readonly<Record<string, T>>`. */
const elementOf = (node) => {
  if (node === undefined) return undefined
  if (node.typeName?.text === 'Record') return node.typeArguments[1]
  return node.elementType ?? elementOf(node.type ?? node.typeArguments?.[0])
}
