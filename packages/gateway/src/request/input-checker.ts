import { DbClusterError } from '@dbcluster/protocol'
import type { Static, TObject } from '@sinclair/typebox'
import { Ajv2020, type ErrorObject, type ValidateFunction } from 'ajv/dist/2020.js'
import { suggestField } from './suggest-field.js'

/** The most problems that one error message lists. */
const PROBLEMS_MAX = 10
const SHOWN_MAX_CHARS = 60

/** A larger input gets only its first problem. Ajv has no limit on the errors that it collects, and each value can cause several. */
const EXPLAINED_VALUES_MAX = 200

/** The meta-schema is off, because Ajv would compile it again at the first request of each route. */
const AJV_OPTIONS = { strict: false, verbose: true, meta: false, validateSchema: false }

/** Validates input against a schema. For a small input, it reports all problems at once. @throws DbClusterError `INVALID_REQUEST` */
export type InputChecker<S extends TObject> = (input: unknown) => Static<S>

/** Creates a checker that compiles its schema on first use. */
export const createInputChecker = <S extends TObject>(schema: S): InputChecker<S> => {
  let validate: ValidateFunction | undefined
  let explain: ValidateFunction | undefined
  const fields = Object.keys(schema.properties)
  return (input) => {
    validate ??= new Ajv2020(AJV_OPTIONS).compile(schema)
    if (validate(input)) return input as Static<S>
    let errors = takeErrors(validate)
    if (isSmall(input)) {
      explain ??= new Ajv2020({ allErrors: true, ...AJV_OPTIONS }).compile(schema)
      explain(input)
      errors = takeErrors(explain)
    }
    const problems = relevantErrors(errors).map(describe)
    throw new DbClusterError('INVALID_REQUEST', [...new Set(problems)].slice(0, PROBLEMS_MAX).join('; '), {
      hint: fields.length === 0 ? 'this endpoint takes no fields' : `the fields are ${fields.join(', ')}`,
    })
  }
}

/** The errors refer to the input, so a validator that kept them would keep the request in memory. */
const takeErrors = (validate: ValidateFunction): readonly ErrorObject[] => {
  const errors = validate.errors ?? []
  validate.errors = null
  return errors
}

const isSmall = (input: unknown): boolean => {
  const values = [input]
  for (const value of values) {
    if (typeof value !== 'object' || value === null) continue
    const inner: readonly unknown[] = Array.isArray(value) ? value : Object.values(value)
    if (values.length + inner.length > EXPLAINED_VALUES_MAX) return false
    values.push(...inner)
  }
  return true
}

/**
 * For a union, keeps the errors of the branch that has the value's type. If no branch has that type, keeps one error
 * for the whole union.
 */
const relevantErrors = (errors: readonly ErrorObject[]): readonly ErrorObject[] => {
  const failed = new Set(errors.map(({ instancePath, schemaPath }) => instancePath + schemaPath))
  return errors.filter(({ keyword, schema, instancePath, schemaPath }) => {
    if (keyword !== 'anyOf') return !/\/anyOf\/\d+\/type$/.test(schemaPath)
    return (schema as readonly unknown[]).every((_, at) => failed.has(`${instancePath}${schemaPath}/${at}/type`))
  })
}

const describe = (error: ErrorObject): string => {
  const path = pathOf(error.instancePath)
  const subject = path === '' ? 'the request' : path
  switch (error.keyword) {
    case 'additionalProperties': {
      const field = String(error.params.additionalProperty)
      const known = Object.keys(error.parentSchema?.properties ?? {})
      const suggestion = suggestField(field, known)
      const where = path === '' ? '' : ` in ${path}`
      return `unknown field ${show(field)}${where}${suggestion === undefined ? '' : `; did you mean "${suggestion}"?`}`
    }
    case 'required': {
      const field = String(error.params.missingProperty)
      return `${path === '' ? field : `${path}.${field}`} is missing`
    }
    case 'type':
      return `${subject} must be ${String(error.params.type).split(',').map(article).join(' or ')}, not ${kindOf(error.data)}`
    case 'enum': {
      const allowed = (error.params.allowedValues as readonly unknown[]).map(String)
      const suggestion = typeof error.data === 'string' ? suggestField(error.data, allowed) : undefined
      const actual = typeof error.data === 'string' ? show(error.data) : kindOf(error.data)
      return `${subject} must be one of ${allowed.join(', ')}, not ${actual}${suggestion === undefined ? '' : `; did you mean "${suggestion}"?`}`
    }
    case 'anyOf':
      return `${subject} must be ${String(error.parentSchema?.description ?? 'of another type')}, not ${kindOf(error.data)}`
    case 'minLength':
      return `${subject} must not be empty`
    case 'pattern':
      // The message omits the value: users send secrets here by mistake, and errors end up in logs.
      return `${subject} must be ${String(error.parentSchema?.title ?? `a text that matches ${error.params.pattern}`)}`
    case 'maxLength':
      return `${subject} is longer than ${String(error.params.limit)} characters`
    case 'minItems':
      return `${subject} must not be empty`
    case 'maxItems':
      return `${subject} has more than ${String(error.params.limit)} entries`
    default:
      return `${subject} ${error.message ?? 'is invalid'}`
  }
}

/** Converts `/queries/0/sql` to `queries[0].sql`. */
const pathOf = (pointer: string): string =>
  pointer
    .split('/')
    .slice(1)
    .map((part) => part.replaceAll('~1', '/').replaceAll('~0', '~'))
    .map((part, index) => (/^\d+$/.test(part) ? `[${part}]` : index === 0 ? part : `.${part}`))
    .join('')
    .slice(0, 200)

const show = (text: string): string =>
  JSON.stringify(text.length > SHOWN_MAX_CHARS ? `${text.slice(0, SHOWN_MAX_CHARS)}…` : text)

const article = (type: string): string => (type === 'null' ? type : /^[aeio]/.test(type) ? `an ${type}` : `a ${type}`)

const kindOf = (value: unknown): string => {
  if (value === null) return 'null'
  if (Array.isArray(value)) return 'an array'
  return typeof value === 'bigint' ? 'a number' : article(typeof value)
}
