/** The SDK's types of options and results. A mapped type could rename the fields too, but editors would lose their comments. */
import { camelCase, optionOf } from './names.mjs'
import { indent, print } from './print.mjs'

/** Types that have another name in the SDK. */
const RENAMED = { TransferStatus: 'JobStatus' }

/** The type of an option whose form differs from that of its field. */
const OPTION_TYPES = { time: 'Date | string', key: 'string | boolean' }

export const sdkFiles = (all) => {
  const operations = all.filter(({ traits }) => traits.http)
  const regular = operations.filter(({ output }) => !output.tags.irregular)
  const found = { interfaces: new Map(), records: new Set() }
  const results = regular.map(({ name, output }) => `readonly ${name}: ${typeOf(output, found)}`)
  const records = [...found.records].sort()
  const options = operations.map(({ name, input }) => `readonly ${name}: ${block(optionsOf(input, found))}`)
  const settings = all.find(({ name }) => name === 'changeSettings').input.fields.filter(optionOf)
  return {
    'packages/client/generated/operations.js': `\nexport const USER_KEYED = ${print(records)}`,

    'packages/client/generated/operations.d.ts': `
/** The fields of results whose keys belong to the user. */
export declare const USER_KEYED: readonly string[]

/** The options that set fields of each operation. */
export interface Options ${block(options)}

/** The result of each regular operation. */
export interface Results ${block(results)}

/** A change of settings. What is absent stays, and null unsets. */
export interface SettingsChange ${typeOf({ fields: settings }, found)}

${[...found.interfaces.values()].join('\n\n')}`,
  }
}

/** @param found collects the interfaces that the type uses, and the names of its fields that are records */
const typeOf = (shape, found) => {
  const { primitive, literal, choices, items, values, fields, typeName } = shape
  if (primitive) return primitive
  if (literal !== undefined) return print(literal)
  if (choices) return choices.map((choice) => typeOf(choice, found)).join(' | ')
  if (items) return `ReadonlyArray<${typeOf(items, found)}>`
  if (values) return `Readonly<Record<string, ${typeOf(values, found)}>>`
  const body = block(fields.map((field) => memberOf(field, found)))
  if (typeName === undefined) return body
  const name = RENAMED[typeName] ?? typeName
  found.interfaces.set(name, `${comment(shape.typeDescription)}export interface ${name} ${body}`)
  return name
}

const memberOf = (field, found) => {
  if ((field.choices ?? [field]).some(({ values }) => values)) found.records.add(field.name)
  const name = `${camelCase(field.name)}${field.isOptional ? '?' : ''}`
  return `${comment(field.tags.description)}readonly ${name}: ${typeOf(field, found)}`
}

const optionsOf = ({ fields }, found) =>
  fields.filter(optionOf).map((field) => {
    const { description, form, default: value } = field.tags
    const type = OPTION_TYPES[form] ?? typeOf(field, found)
    return `${comment(description, boundOf(field), value && `@default ${value}`)}readonly ${optionOf(field)}?: ${type} | undefined`
  })

const boundOf = ({ tags }) => {
  if (tags.form === 'name' || tags.form === 'time') return undefined
  const { maxLength, maxItems, maximum = maxItems } = { ...tags.schema, ...tags }
  return maxLength ? `At most ${maxLength} characters.` : maximum && `At most ${maximum}.`
}

const block = (members) => (members.length === 0 ? '{}' : `{\n${indent(members.join('\n'))}\n}`)

const comment = (...parts) => (parts.some(Boolean) ? `/** ${parts.filter(Boolean).join(' ')} */\n` : '')
