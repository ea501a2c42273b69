import { parseBytes, parseDuration } from '@dbcluster/protocol'
import type { TObject, TSchema } from '@sinclair/typebox'
import type { ErrorObject } from 'ajv'
import { Ajv2020 } from 'ajv/dist/2020.js'
import type { FaultCode } from './faults.js'
import { formatPath, isMapping, type KeyPath, parsePointer, valueAt } from './key-path.js'
import { describeExpected, describeFound, suggestValue } from './schema/describe.js'
import { TEXT_FORMATS } from './schema/formats.js'
import { leafKeys, propertyNames, schemaAt } from './schema/walk.js'
import { SINGLE_CLUSTER_KEYS, singleClusterMessage } from './single-cluster-keys.js'
import { nearest } from './suggest.js'

/** A fault whose position isn't looked up yet. */
export interface Finding {
  readonly code: FaultCode
  readonly path: KeyPath
  /** Which part of `path` is at fault. */
  readonly part: 'key' | 'value'
  readonly message: string
}

const within = ([from, to]: readonly [number, number], value: number | undefined): boolean =>
  value === undefined || (value >= from && value <= to)

/** Validators also fill in defaults. What isn't of the right shape is left to `format`. */
const createCompiler = (): Ajv2020 => {
  // Every program compiles at its start. Checking our own schema and optimizing the code would double that time.
  const quickly = { meta: false, validateSchema: false, code: { optimize: false } }
  const ajv = new Ajv2020({ allErrors: true, useDefaults: true, allowUnionTypes: true, ...quickly })
  for (const [name, format] of Object.entries(TEXT_FORMATS)) ajv.addFormat(name, format.matches)
  ajv.addKeyword({
    keyword: 'durationRange',
    validate: (range: readonly [number, number], value: unknown) =>
      within(range, value === 0 ? 0 : typeof value === 'string' ? parseDuration(value) : undefined),
  })
  ajv.addKeyword({
    keyword: 'bytesRange',
    validate: (range: readonly [number, number], value: unknown) =>
      within(range, typeof value === 'string' ? parseBytes(value) : undefined),
  })
  return ajv
}

/** Keeps what it has compiled, by schema. */
const compiler = createCompiler()

/** For each schema, the part that is compiled in one piece. Of the keys of a mapping, it has only the names and defaults. */
const OUTLINES = new WeakMap<TSchema, object>()

const outlineOf = (schema: TSchema): object => {
  const known = OUTLINES.get(schema)
  if (known !== undefined) return known
  const keys = Object.entries<TSchema>(schema.properties ?? {})
  const properties = Object.fromEntries(
    keys.map(([name, key]) => [name, 'default' in key ? { default: key.default } : true]),
  )
  // The mapping around it fills in its own default.
  const outline = { ...schema, default: undefined, ...(keys.length > 0 && { properties }) }
  OUTLINES.set(schema, outline)
  return outline
}

/** Compiles only the schemas of the keys that are given. To compile them all would take a tenth of a node's start. */
const errorsOf = (schema: TSchema, value: unknown, pointer: string): readonly ErrorObject[] => {
  const given: Record<string, unknown> = isMapping(value) ? { ...value } : {}
  const validate = compiler.compile(outlineOf(schema))
  const own = validate(value) ? [] : (validate.errors ?? [])
  const below = Object.entries<TSchema>(schema.properties ?? {}).flatMap(([name, key]) => {
    const inner = isMapping(value) ? value[name] : undefined
    // The default of a section is empty, and gets the defaults of its keys here.
    const isDue = given[name] !== undefined || (inner !== undefined && key.properties !== undefined)
    return isDue ? errorsOf(key, inner, `${pointer}/${name}`) : []
  })
  return [...own.map((error) => ({ ...error, instancePath: pointer + error.instancePath })), ...below]
}

/** Checks `values` against the schema, fills defaults into it, and tells everything that doesn't fit. */
export const checkSchema = (schema: TObject, values: Record<string, unknown>): readonly Finding[] => {
  const findings = new Map<string, Finding>()
  for (const error of errorsOf(schema, values, '')) {
    const finding = toFinding(schema, values, error)
    const id = formatPath(finding.path)
    const earlier = findings.get(id)
    // Each value is reported once: its type before its shape, its shape before its range.
    if (earlier === undefined || rank(finding.code) < rank(earlier.code)) findings.set(id, finding)
  }
  return [...findings.values()]
}

const RANKS: readonly FaultCode[] = ['WRONG_TYPE', 'WRONG_VALUE', 'OUT_OF_RANGE']
const rank = (code: FaultCode): number => RANKS.indexOf(code)

const CODES: Readonly<Record<string, FaultCode>> = {
  type: 'WRONG_TYPE',
  enum: 'WRONG_VALUE',
  format: 'WRONG_VALUE',
  pattern: 'WRONG_VALUE',
}

const toFinding = (root: TObject, values: unknown, error: ErrorObject): Finding => {
  const path = parsePointer(error.instancePath)
  if (error.keyword === 'additionalProperties') return unknownKey(root, path, String(error.params.additionalProperty))
  if (error.keyword === 'required') {
    const missing = String(error.params.missingProperty)
    const message = `the key ${missing} is missing, expected ${describeExpected(schemaAt(root, [...path, missing]) ?? root)}`
    return { code: 'MISSING_KEY', path: [...path, missing], part: 'key', message }
  }
  const schema = schemaAt(root, path) ?? root
  const value = valueAt(values, path)
  return { code: CODES[error.keyword] ?? 'OUT_OF_RANGE', path, part: 'value', message: mismatch(value, schema) }
}

const mismatch = (value: unknown, schema: TSchema): string => {
  const suggestion = suggestValue(value, schema)
  const end = suggestion === undefined ? '' : `; did you mean ${suggestion}?`
  const count = Array.isArray(value) ? ` of ${value.length}` : ''
  return `found ${describeFound(value, schema)}${count}, expected ${describeExpected(schema)}${end}`
}

const unknownKey = (root: TObject, parent: KeyPath, name: string): Finding => {
  const path = [...parent, name]
  const key = formatPath(path)
  if (Object.hasOwn(SINGLE_CLUSTER_KEYS, key) && schemaAt(root, ['database']) !== undefined)
    return { code: 'DEPRECATED_KEY', path, part: 'key', message: singleClusterMessage(key) }
  const siblings = propertyNames(schemaAt(root, parent))
  const elsewhere = leafKeys(root).find((leaf) => leaf.slice(leaf.indexOf('.') + 1) === name)
  const near = elsewhere ?? nearest(name, siblings)
  const suggestion = near === undefined ? `expected one of ${siblings.join(', ')}` : `did you mean ${near}?`
  return { code: 'UNKNOWN_KEY', path, part: 'key', message: `there is no key ${name.slice(0, 80)} here; ${suggestion}` }
}
