/** The traits of operations and fields. The SDK bundles these tables, so they have neither descriptions nor bounds. */
import { httpNameOf, optionOf } from './names.mjs'
import { byName, print } from './print.mjs'

export const tableFiles = (operations) => ({
  'packages/protocol/generated/operations.js': `
export const TRAITS = ${print(byName(operations, ({ traits }) => traits))}

export const FIELDS = ${print(byName(operations, ({ input, traits }) => fieldTable(input, traits) ?? {}))}`,

  'packages/protocol/generated/operations.d.ts': `
import type { Declarations, OperationName } from '../src/operations/declaration.js'
import type { FieldTable } from '../src/operations/field-traits.js'

export declare const TRAITS: { readonly [O in OperationName]: Declarations[O]['traits'] }
export declare const FIELDS: Readonly<Record<OperationName, FieldTable>>`,
})

const fieldTable = ({ fields = [] }, traits) =>
  unlessEmpty(
    byName(fields, (field) => {
      const { form, level } = field.tags
      return unlessEmpty({
        ...(traits.http && namesOf(field)),
        form,
        level: level && Number(level),
        // A form converts the whole value.
        fields: form ? undefined : fieldTable(field, traits),
      })
    }),
  )

const namesOf = (field) => {
  const [http, option] = [httpNameOf(field), optionOf(field)]
  return {
    http: http === field.name || field.tags.unlisted ? undefined : http,
    option: option === field.name || option,
    guess: field.tags.guess,
  }
}

const unlessEmpty = (object) => (Object.values(object).some((value) => value !== undefined) ? object : undefined)
