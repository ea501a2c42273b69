import { checkDatabaseName, type FieldForm, OPERATION_FIELDS, type OperationName } from '@dbcluster/protocol/client'
import type { Options } from '../generated/operations.js'
import type { OptionNames } from './check-options.js'
import { idempotencyKeyOf } from './idempotency-key.js'
import { checkBefore, timeOf } from './moment.js'
import type { OperationOf } from './transport.js'

/** The options that set fields of an operation. They follow from its declaration. */
export type OptionsOf<O extends keyof Options> = Options[O]

type Given = Readonly<Record<string, unknown>>

/** Converts an option to the value of its field, by the tag `@form`. Undefined leaves the field out. */
const FORMS: Partial<Record<FieldForm, (value: never, options: Given) => unknown>> = {
  name: checkDatabaseName,
  names: (names: readonly string[]) => names.map(checkDatabaseName),
  time: timeOf,
  tokenLife: (seconds: number) => seconds * 1_000,
  before: checkBefore,
  key: idempotencyKeyOf,
  ifSet: (value: unknown) => value || undefined,
  // The value is not converted, because the text 'false' would become true.
  ifTrue: (value: unknown) => value || undefined,
  ifFalse: (value: unknown) => (value === false ? false : undefined),
}

/** The fields of an operation that the options of a call set. @throws DbClusterError for an invalid option */
export const fieldsFrom = <O extends OperationName>(
  op: O,
  options: object | undefined,
): Partial<Omit<OperationOf<O>, 'op'>> => {
  if (!options) return {}
  const table = OPERATION_FIELDS[op]
  const fields: Record<string, unknown> = {}
  for (const name in table) {
    const { option, form } = table[name] ?? {}
    const given = option && (options as Given)[option === true ? name : option]
    const convert = form && FORMS[form]
    const value = given !== undefined && convert ? convert(given as never, options as Given) : given
    if (value !== undefined) fields[name] = value
  }
  return fields as OperationOf<O>
}

/** The names of the options of an operation, after the `others` that its method takes. */
export const optionNames = <O extends OperationName, Others extends OptionNames>(
  op: O,
  others: Others,
): Others & OptionNames<O extends keyof Options ? Options[O] : unknown> => {
  const declared = Object.entries(OPERATION_FIELDS[op]).flatMap(([name, { option, guess = '' }]) =>
    option ? [[option === true ? name : option, guess]] : [],
  )
  return { ...others, ...Object.fromEntries(declared) }
}
