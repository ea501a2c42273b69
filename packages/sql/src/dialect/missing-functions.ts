import { type Engine, isOlder } from './engine.js'

/** SQLite's math functions (https://sqlite.org/lang_mathfunc.html). */
export const MATH_FUNCTION =
  /^(?:a?(?:cos|sin|tan)h?|atan2|ceil|ceiling|degrees|exp|floor|ln|log|log10|log2|mod|pi|pow|power|radians|sqrt|trunc)$/

/** Functions that reads have, and an rqlited may lack. */
export interface OptionalFunctions {
  readonly names: RegExp
  /** The version of SQLite that added them, or the option that it must be compiled with. */
  readonly since?: string
  readonly option?: string
  readonly instead: string
}

const COMPUTE = 'read the value with a SELECT or compute it in the application, and pass it as an argument'

/** The difference between the `pragma_function_list` of the reader and of rqlite 8.26. */
export const OPTIONAL_FUNCTIONS: readonly OptionalFunctions[] = [
  {
    names: MATH_FUNCTION,
    option: 'math',
    instead: `${COMPUTE}. Functions of literals and arguments work, and so do floor(), ceil(), trunc() and mod() of columns. For a square, write x*x`,
  },
  {
    names: /^regexp$/,
    option: 'libsql',
    instead: 'use GLOB or LIKE; or select the keys with REGEXP first, and write the rows by key',
  },
  {
    names: /^(?:vector|vector32)$/,
    option: 'libsql',
    instead:
      "in a statement, write vector32(?) or vector32('[1,2]'), or copy a column without the call. In a definition, write the bytes as X'…'",
  },
  {
    names: /^vector_(?:distance_cos|distance_l2|extract|top_k)$/,
    option: 'libsql',
    instead: 'search with a SELECT by itself or in an open transaction, and write the rows by key',
  },
  { names: /^geopoly_[a-z_]+$/, option: 'geopoly', instead: COMPUTE },
  { names: /^(?:median|percentile|percentile_cont|percentile_disc)$/, option: 'percentile', instead: COMPUTE },
  { names: /^soundex$/, option: 'soundex', instead: COMPUTE },
  {
    names: /^json_pretty$/,
    since: '3.46',
    instead: 'store the JSON as it is, and call json_pretty() when you read it',
  },
  {
    names: /^fts5_(?:get_)?locale$/,
    since: '3.47',
    instead: 'leave it out: the built-in tokenizers ignore the locale',
  },
  { names: /^fts5_insttoken$/, since: '3.48', instead: 'leave it out' },
  { names: /^unistr(?:_quote)?$/, since: '3.50', instead: `use char(), or ${COMPUTE}` },
  { names: /^jsonb_(?:each|tree)$/, since: '3.51', instead: 'use json_each() or json_tree()' },
  {
    names: /^jsonb?_array_insert$/,
    since: '3.53',
    instead: `append with json_insert(x, '$[#]', value), or ${COMPUTE}`,
  },
]

/** The entry of a function, in lower case, if the engine lacks it. */
export const missingFunction = (engine: Engine, name: string): OptionalFunctions | undefined =>
  OPTIONAL_FUNCTIONS.find(
    ({ names, since, option }) =>
      names.test(name) &&
      (option === undefined ? isOlder(engine.version, since ?? '') : !engine.options.includes(option)),
  )
