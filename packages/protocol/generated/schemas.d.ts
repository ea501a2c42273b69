// Written by `pnpm generate` from packages/protocol/src/operations. Do not edit.

import type { TObject } from '@sinclair/typebox'
import type { OperationName } from '../src/operations/declaration.js'

export declare const SCHEMAS: Readonly<Record<OperationName, TObject>>
