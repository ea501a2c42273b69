import { type DataOperation, isWholeReal } from '@dbcluster/protocol'

type SentStatement = Extract<DataOperation, { readonly op: 'execute' }>['statement']

/** Applies the setting `integer_arguments`: each REAL argument that is a whole number becomes an INTEGER. */
export const withIntegerArguments = <O extends DataOperation>(operation: O): O => {
  if ('statement' in operation) return { ...operation, statement: withIntegers(operation.statement) }
  return 'statements' in operation ? { ...operation, statements: operation.statements.map(withIntegers) } : operation
}

const withIntegers = (statement: SentStatement): SentStatement => {
  const { args } = statement
  if (args === undefined) return statement
  if (Array.isArray(args)) return { ...statement, args: args.map(asInteger) }
  const named = Object.entries(args).map(([name, value]) => [name, asInteger(value)])
  return { ...statement, args: Object.fromEntries(named) }
}

const asInteger = (value: unknown): unknown => (isWholeReal(value) ? value.$real : value)
