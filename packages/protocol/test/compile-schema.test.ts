import { expect, test } from '@jest/globals'
import { Type } from '@sinclair/typebox'
import { Ajv2020, type ValidateFunction } from 'ajv/dist/2020.js'
import { compileSchema } from '../src/encoding/compile-schema.js'

const closed = { additionalProperties: false }
const Point = Type.Object({ x: Type.Integer({ minimum: 0 }), name: Type.Optional(Type.String()) }, closed)
const Line = Type.Object({ from: Point, to: Type.Optional(Point) }, closed)
const Drawing = Type.Object(
  {
    line: Line,
    shapes: Type.Array(Type.Union([Point, Line, Type.Null()]), { maxItems: 3 }),
    named: Type.Record(Type.String(), Type.Array(Line)),
  },
  closed,
)
const Tree = Type.Object({ root: Type.Recursive((self) => Type.Object({ at: Point, below: Type.Array(self) })) })

const point = { x: 1, name: 'a' }
const line = { from: point, to: point }

/** The value with one change, for each place in it. */
function* changesOf(value: unknown): Generator<unknown> {
  yield* [undefined, null, -1, 'text', [], {}]
  if (typeof value !== 'object' || value === null) return
  yield Array.isArray(value) ? [...value, value[0]] : { ...value, other: 1 }
  for (const [key, inner] of Object.entries(value))
    for (const changed of changesOf(inner))
      yield Object.assign(Array.isArray(value) ? [] : {}, value, { [key]: changed })
}

const verdictOf = (validate: ValidateFunction, value: unknown) =>
  validate(value) || validate.errors?.map(({ instancePath, message, params }) => ({ instancePath, message, params }))

test.each([
  ['nested objects', Drawing, { line, shapes: [point, line, null], named: { 'a/b': [line] } }],
  ['a reference', Tree, { root: { at: point, below: [{ at: point, below: [] }] } }],
])('a schema with %s gives the errors that Ajv gives for it in one piece', (_, schema, valid) => {
  const [inParts, whole] = [compileSchema(schema), new Ajv2020().compile(schema)]
  expect(inParts(valid)).toBe(true)
  for (const value of changesOf(valid))
    expect([value, verdictOf(inParts, value)]).toEqual([value, verdictOf(whole, value)])
})

test('a nested object is compiled only when a value reaches it', () => {
  const broken = Type.Object({ text: Type.String({ pattern: '(' }) })
  const validate = compileSchema(Type.Object({ parts: Type.Array(broken) }))
  expect(validate({ parts: [] })).toBe(true)
  expect(() => validate({ parts: [{}] })).toThrow(/regular expression/)
})
