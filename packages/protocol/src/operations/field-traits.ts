import { FIELDS } from '../../generated/operations.js'
import { OLDEST_LEVEL } from '../levels.js'
import type { Operation, OperationName } from './declaration.js'
import { OPERATIONS } from './traits.js'

/** What the tags of an input field say at run time. */
export interface FieldTraits {
  /** Its name in HTTP, if that differs. */
  readonly http?: string
  /** The name of its option in the SDK, or `true` for the same name. Absent: it is no option. */
  readonly option?: string | true
  /** Names that callers may write for the option by mistake, with spaces between them. */
  readonly guess?: string
  readonly form?: FieldForm
  /** Nodes know the field from this level on. Absent: as soon as they know the operation. */
  readonly level?: number
  /** The fields inside an object. */
  readonly fields?: FieldTable
}

/** How a value differs in HTTP, or as an option of the SDK. README.md describes each form. */
export type FieldForm =
  | 'name'
  | 'names'
  | 'table'
  | 'time'
  | 'tokenLife'
  | 'before'
  | 'labels'
  | 'offset'
  | 'key'
  | 'sql'
  | 'statement'
  | 'statements'
  | 'statementsOrAssertions'
  | 'ifSet'
  | 'ifTrue'
  | 'ifFalse'
  | 'unsent'

/** The fields that have traits, by their names in the operation. */
export type FieldTable = Readonly<Record<string, FieldTraits>>

/** The input fields of each operation. */
export const OPERATION_FIELDS: Readonly<Record<OperationName, FieldTable>> = FIELDS

/** The level that a node must know to understand an operation. */
export const levelFor = (operation: Operation): number =>
  Math.max(OPERATIONS[operation.op].level ?? OLDEST_LEVEL, levelOfFields(OPERATION_FIELDS[operation.op], operation))

const levelOfFields = (table: FieldTable, input: Readonly<Record<string, unknown>>): number => {
  let highest = OLDEST_LEVEL
  for (const name in input) {
    const traits = table[name]
    if (traits === undefined || input[name] === undefined) continue
    const { level = OLDEST_LEVEL, fields } = traits
    highest = Math.max(highest, level, fields ? levelOfFields(fields, Object(input[name])) : level)
  }
  return highest
}
