/** The schemas with which nodes check operations, and those from which the gateway makes its endpoints. */
import { listedFields } from './names.mjs'
import { byName, Code, print } from './print.mjs'
import { defaultOf, keywordsOf } from './tags.mjs'

const JSON_TYPES = { string: 'string', number: 'integer', boolean: 'boolean', null: 'null' }

export const schemaFiles = (operations) => ({
  'packages/protocol/generated/schemas.js': `
import { Type } from '@sinclair/typebox'

export const SCHEMAS = ${print(byName(operations, wireSchemaOf))}`,

  'packages/protocol/generated/schemas.d.ts': `
import type { TObject } from '@sinclair/typebox'
import type { OperationName } from '../src/operations/declaration.js'

export declare const SCHEMAS: Readonly<Record<OperationName, TObject>>`,

  'packages/gateway/generated/operations.js': httpModule(operations.filter(({ traits }) => traits.http)),

  'packages/gateway/generated/operations.d.ts': `
import type { OperationsWith } from '@dbcluster/protocol'
import type { TObject } from '@sinclair/typebox'

/** The operations whose responses the gateway describes and writes by hand. */
export type Irregular = ${operations
    .filter(({ output }) => output.tags.irregular)
    .map(({ name }) => print(name))
    .join(' | ')}

/** \`input\` has the names and the values of the operation, not yet those of HTTP. */
export declare const DECLARED: {
  readonly [O in OperationsWith<'http'>]: {
    readonly summary: string
    readonly description?: string
    readonly input: TObject
    readonly output: O extends Irregular ? undefined : TObject
  }
}`,
})

/**
 * The JSON Schema of a shape.
 * @param use `side` is `wire`, `request` or `response`. `shared` collects the schemas of the interfaces in responses
 */
const schemaOf = (shape, use) => {
  const { tags } = shape
  const given = (use.side === 'response' && tags.resultSchema) || tags.schema
  const value = defaultOf(tags)
  const sentences = [tags.description, tags.default && value === undefined && `Default: ${tags.default}.`]
  const description = sentences.filter(Boolean).join(' ')
  return {
    ...(given ?? structureOf(shape, use)),
    ...keywordsOf(tags),
    default: value,
    ...(description && { description }),
  }
}

const structureOf = (shape, use) => {
  const { primitive, literal, choices, items, values } = shape
  if (primitive) return { type: JSON_TYPES[primitive] }
  if (literal !== undefined) return { type: typeof literal, const: literal }
  if (items) return { type: 'array', items: schemaOf(items, use) }
  if (values) return { type: 'object', patternProperties: { '^(.*)$': schemaOf(values, use) } }
  if (!choices) return objectOf(shape, use)
  const anyOf = choices.map((choice) => schemaOf(choice, use))
  return use.side === 'wire' ? { anyOf } : shortUnion(anyOf)
}

/** These forms give better error messages, and plainer types in generated clients. */
const shortUnion = (anyOf) => {
  const texts = anyOf.flatMap((one) => one.enum ?? one.const)
  if (texts.every((one) => typeof one === 'string')) return { type: 'string', enum: texts }
  const [first, second] = anyOf
  if (anyOf.length > 2 || second.type !== 'null' || first.type === 'object') return { anyOf }
  return { ...first, type: [first.type, 'null'], enum: first.enum && [...first.enum, null] }
}

const objectOf = (shape, use) => {
  const fields = use.side === 'wire' ? shape.fields : listedFields(shape)
  const required = fields.filter(({ isOptional }) => !isOptional).map(({ name }) => name)
  const properties = byName(fields, (field) => schemaOf(field, use))
  const schema = { type: 'object', properties, ...(required.length > 0 && { required }) }
  if (use.side !== 'response') return { ...schema, additionalProperties: false }
  if (shape.typeName === undefined || shape.tags.listed) return schema
  use.shared.set(shape.typeName, properties)
  return { ...schema, properties: new Code(shape.typeName) }
}

const httpModule = (operations) => {
  const shared = new Map()
  const declared = byName(operations, ({ summary, details, input, output }) => ({
    summary,
    description: details,
    input: objectOf(input, { side: 'request' }),
    output: output.tags.irregular ? undefined : objectOf(output, { side: 'response', shared }),
  }))
  const constants = [...shared].map(([name, properties]) => `\nconst ${name} = ${print(properties)}\n`)
  return `${constants.join('')}\nexport const DECLARED = ${print(declared)}`
}

const wireSchemaOf = ({ name, input }) =>
  toTypeBox(objectOf({ fields: [{ name: 'op', literal: name, tags: {} }, ...input.fields] }, { side: 'wire' }))

/** The calls of TypeBox that make a schema, without its annotations. Programs may use the exported schemas with TypeBox's own functions. */
const toTypeBox = ({ description, title, examples, default: _, ...schema }) => {
  const { type, const: literal, anyOf, items, properties, required = [], patternProperties, ...bounds } = schema
  const call = (kind, ...parts) =>
    new Code(`Type.${kind}(${[...parts, ...(Object.keys(bounds).length > 0 ? [bounds] : [])].map(print).join(', ')})`)
  if (literal !== undefined) return call('Literal', literal)
  if (anyOf) return call('Union', anyOf.map(toTypeBox))
  if (items) return call('Array', toTypeBox(items))
  if (patternProperties)
    return call('Record', new Code('Type.String()'), ...Object.values(patternProperties).map(toTypeBox))
  if (properties) {
    const members = Object.entries(properties).map(([name, one]) => [
      name,
      required.includes(name) ? toTypeBox(one) : new Code(`Type.Optional(${print(toTypeBox(one))})`),
    ])
    return call('Object', Object.fromEntries(members))
  }
  if (type === 'object' || Array.isArray(type)) return new Code(`Type.Unsafe(${print(schema)})`)
  return call(type === undefined ? 'Unknown' : type[0].toUpperCase() + type.slice(1))
}
