import type { TObject, TOptional, TUnsafe } from '@sinclair/typebox'
import type { Operation, OperationName } from './declaration.js'

/** The TypeBox schema of each operation, by name. */
export type SchemaOf = { readonly [O in OperationName]: TObject<FieldSchemas<O>> }

/** The TypeBox schemas of the fields of an operation. */
export type FieldSchemas<O extends OperationName, Input = Extract<Operation, { op: O }>> = {
  [F in keyof Input & string]: undefined extends Input[F] ? TOptional<TUnsafe<Required<Input>[F]>> : TUnsafe<Input[F]>
}
