// Written by `pnpm generate` from packages/protocol/src/operations. Do not edit.

import type { SchemaOf } from '../src/operations/schema-types.js'

export declare const SCHEMAS: SchemaOf
