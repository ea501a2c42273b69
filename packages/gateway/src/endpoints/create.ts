import { SIGN_UP_FIELDS } from '@dbcluster/protocol'
import { Type } from '@sinclair/typebox'
import { defineEndpoint, type Endpoint } from './endpoint.js'
import { DatabaseField } from './fields.js'

/** The endpoint of a sign-up. */
export const createEndpoint: Endpoint = defineEndpoint('create', {
  summary: 'Make a database from a template, with labels and settings: whole or not at all, and safe to repeat',
  input: { database: DatabaseField, ...SIGN_UP_FIELDS },
  output: Type.Object({
    database: Type.String(),
    created: Type.Boolean({ description: 'false: an earlier request with the same fields has made it' }),
  }),
})
