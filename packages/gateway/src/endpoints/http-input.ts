import type { FieldTable } from '@dbcluster/protocol'
import { type TObject, type TProperties, type TSchema, Type } from '@sinclair/typebox'
import type { Fields } from '../response/body.js'
import { FORMS, type Form } from './forms.js'

/** The input of an operation as HTTP carries it. */
export interface HttpInput {
  readonly schema: TObject
  /** Converts a request that fits the schema to the fields of the operation. @throws DbClusterError */
  read(request: Fields): Record<string, unknown>
}

/** Gives a declared input the names and forms of HTTP. @param prefix the path of a nested object, for error messages */
export const toHttpInput = (declared: TObject, table: FieldTable, prefix = ''): HttpInput => {
  const fields = Object.entries(declared.properties).map(([name, schema]) => {
    const { http = name, form, fields: inner } = table[name] ?? {}
    const path = prefix + http
    const { schema: convert, spreadsTo, read } = inner ? nested(schema, inner, path) : ((form && FORMS[form]) ?? {})
    const isRequired = declared.required?.includes(name) === true
    // A request may leave out a required field that has a default.
    const fallback: unknown = isRequired ? schema.default : undefined
    const own = convert?.(schema) ?? schema
    const properties = spreadsTo ?? { [http]: isRequired && fallback === undefined ? own : Type.Optional(own) }
    return { name, http, path, properties, isSpread: spreadsTo !== undefined, read, fallback }
  })
  return {
    schema: closedObject(Object.assign({}, ...fields.map(({ properties }) => properties))),
    read: (request) => {
      const input: Record<string, unknown> = {}
      for (const { name, http, path, isSpread, read, fallback } of fields) {
        const given = isSpread ? request : request[http]
        const value = given === undefined ? fallback : read ? read(given as never, path) : given
        if (value !== undefined) input[name] = value
      }
      return input
    },
  }
}

/** The schema of an object that has no other fields than these. */
export const closedObject = (fields: TProperties): TObject => Type.Object(fields, { additionalProperties: false })

const nested = (declared: TSchema, table: FieldTable, path: string): Form => {
  const { schema, read } = toHttpInput(declared as TObject, table, `${path}.`)
  return { schema: () => ({ ...declared, ...schema }), read }
}
