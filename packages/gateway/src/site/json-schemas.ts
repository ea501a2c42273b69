import type { TSchema } from '@sinclair/typebox'

/** A part of the OpenAPI document. */
export type Json = Readonly<Record<string, unknown>>

/** The reference to a schema among the components of the document. */
export const refTo = (name: string): Json => ({ $ref: `#/components/schemas/${name}` })

/**
 * A schema as the document has it, without the symbols that TypeBox adds. Tools take a bare `$ref` for the name of a file, so a recursive
 * schema refers to its copy in `named`.
 */
export const toJsonSchema = (schema: TSchema, named: Record<string, Json>): Json =>
  rewrite(schema, ({ $id, ...part }) => {
    if (typeof part.$ref === 'string') return refTo(part.$ref)
    if (typeof $id === 'string') named[$id] = part
    return part
  })

/** The same response in the format `tagged`: with `meta`, without rows as objects, and with a tag for a large id. */
export const toTagged = (plain: Json): Json => {
  const tagged = rewrite(plain, (part) => {
    if (part.type !== 'object' || part.properties === undefined) return part
    const { items, ...others } = part.properties as Json
    const hasRows = items !== undefined && 'rows' in others
    const id = others.last_insert_id && { last_insert_id: { anyOf: [others.last_insert_id, refTo('TaggedInteger')] } }
    const required = (part.required as readonly string[] | undefined)?.filter((name) => !hasRows || name !== 'items')
    return { ...part, required, properties: { ...(hasRows ? others : (part.properties as Json)), ...(id as Json) } }
  })
  return { allOf: [tagged, { type: 'object', required: ['meta'], properties: { meta: refTo('Meta') } }] }
}

/** Copies a schema, and passes each of its objects through `change`, the innermost first. */
const rewrite = (schema: unknown, change: (part: Json) => Json): Json =>
  JSON.parse(JSON.stringify(schema), (_, value: unknown) =>
    typeof value === 'object' && value !== null && !Array.isArray(value) ? change(value as Json) : value,
  )
