// Written by `pnpm generate` from packages/protocol/src/operations. Do not edit.

import type { Declarations, OperationName } from '../src/operations/declaration.js'
import type { FieldTable } from '../src/operations/field-traits.js'

export declare const TRAITS: { readonly [O in OperationName]: Declarations[O]['traits'] }
export declare const FIELDS: Readonly<Record<OperationName, FieldTable>>
