/**
 * Compiles schemas part by part. Many messages embed the same large records, and a process sees few of their optional parts. So each
 * nested object is compiled once, when the first value reaches it. The errors are those that Ajv gives for the whole schema.
 */
import type { TSchema } from '@sinclair/typebox'
import { Ajv2020, type ErrorObject, type FuncKeywordDefinition, type ValidateFunction } from 'ajv/dist/2020.js'

type KeywordCheck = ReturnType<NonNullable<FuncKeywordDefinition['compile']>>

/** Ajv's optimizing pass takes much of the time of a compilation, and V8 does the same work anyway. */
const AJV_OPTIONS = {
  strict: false,
  meta: false,
  validateSchema: false,
  discriminator: true,
  code: { optimize: false },
}

/** With these keywords, the parts of a schema depend on each other. */
const LINKS_PARTS = /"(\$id|\$ref|\$dynamicRef|unevaluatedProperties|unevaluatedItems)":/

const COMPILED = new WeakMap<TSchema, ValidateFunction>()

/** Setting up a compiler costs as much as compiling a small object. */
let sharedCompiler: Ajv2020 | undefined

/** The validator of a schema. All callers share it, so read its `errors` at once. */
export const compileSchema = (schema: TSchema): ValidateFunction => {
  const known = COMPILED.get(schema)
  if (known !== undefined) return known
  sharedCompiler ??= createCompiler()
  const compiled = LINKS_PARTS.test(JSON.stringify(schema))
    ? createCompiler().compile(schema)
    : sharedCompiler.compile(outlineOf(schema))
  COMPILED.set(schema, compiled)
  return compiled
}

const createCompiler = (): Ajv2020 =>
  new Ajv2020(AJV_OPTIONS).removeKeyword('discriminator').addKeyword(DISCRIMINATOR).addKeyword(NESTED)

/** The schema with the keyword `nested` instead of each object inside it. */
const outlineOf = (schema: TSchema): object => {
  const defer = (part: TSchema): unknown => {
    if (typeof part !== 'object' || Array.isArray(part)) return part
    // Inside a function, Ajv does not walk through the part.
    return part.properties === undefined ? outlineOf(part) : { nested: () => part }
  }
  const deferEach = (parts: Record<string, TSchema>): object =>
    Object.fromEntries(Object.entries(parts).map(([name, part]) => [name, defer(part)]))
  const { properties, patternProperties, items, anyOf } = schema
  return {
    ...schema,
    ...(properties && { properties: deferEach(properties) }),
    ...(patternProperties && { patternProperties: deferEach(patternProperties) }),
    ...(items && { items: defer(items) }),
    ...(anyOf && { anyOf: anyOf.map(defer) }),
  }
}

const NESTED: FuncKeywordDefinition = {
  keyword: 'nested',
  compile: (partOf: () => TSchema) => checkBy((value) => errorsOf(partOf(), value)),
}

/** Replaces Ajv's `discriminator`, which compiles all branches at once. */
const DISCRIMINATOR: FuncKeywordDefinition = {
  keyword: 'discriminator',
  type: 'object',
  compile: ({ propertyName: tag }: { readonly propertyName: string }, { oneOf }) => {
    const branches = new Map((oneOf as TSchema[]).map((branch) => [branch.properties[tag].const as unknown, branch]))
    if (branches.has(undefined) || branches.size < oneOf.length)
      throw new TypeError(`each branch needs its own constant as "${tag}"`)
    return checkBy((value) => {
      const given = (value as Record<string, unknown>)[tag]
      const branch = branches.get(given)
      if (branch !== undefined) return errorsOf(branch, value)
      const message =
        typeof given === 'string' ? `value of tag "${tag}" must be in oneOf` : `tag "${tag}" must be string`
      return [{ keyword: 'discriminator', instancePath: '', message }]
    })
  },
}

/** Undefined for a valid value. */
type Errors = readonly Partial<ErrorObject>[] | undefined

const errorsOf = (schema: TSchema, value: unknown): Errors => {
  const validate = compileSchema(schema)
  return validate(value) ? undefined : (validate.errors ?? [])
}

/** A keyword's check that reports the errors of a part with their paths in the whole value. */
const checkBy = (findErrors: (value: unknown) => Errors): KeywordCheck => {
  const check: KeywordCheck = (value, context) => {
    const errors = findErrors(value)
    if (errors === undefined) return true
    check.errors = errors.map((error) => ({ ...error, instancePath: `${context?.instancePath}${error.instancePath}` }))
    return false
  }
  return check
}
