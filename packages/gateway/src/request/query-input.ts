import { DbClusterError } from '@dbcluster/protocol'
import type { TObject } from '@sinclair/typebox'
import { suggestField } from './suggest-field.js'

/**
 * Parses a query string, and adds the values of the path's placeholders.
 * @throws DbClusterError `INVALID_REQUEST` for an unknown or repeated parameter
 */
export const queryInput = (
  search: string,
  { properties }: TObject,
  pathValues: Readonly<Record<string, string>> = {},
): Readonly<Record<string, unknown>> => {
  const known = Object.keys(properties).filter((name) => !(name in pathValues))
  const parameters = new URLSearchParams(search)
  for (const name of parameters.keys()) {
    const shown = JSON.stringify(name.slice(0, 60))
    if (!known.includes(name)) {
      const suggestion = suggestField(name, known)
      const message = `unknown query parameter ${shown}${suggestion === undefined ? '' : `; did you mean "${suggestion}"?`}`
      throw new DbClusterError('INVALID_REQUEST', message, {
        hint: known.length === 0 ? 'this endpoint takes none' : `it takes ${known.join(', ')}`,
      })
    }
    if (properties[name]?.type !== 'array' && parameters.getAll(name).length > 1) {
      throw new DbClusterError('INVALID_REQUEST', `the query parameter ${shown} is given more than once`, {
        hint: 'give it once',
      })
    }
  }
  return Object.fromEntries(
    [...new Map(parameters), ...Object.entries(pathValues)].map(([name, text]) => {
      const type = properties[name]?.type
      return [name, type === 'array' ? parameters.getAll(name) : typed(text, type)]
    }),
  )
}

/** Converts a parameter to its schema's type. An invalid value stays a string, so that validation reports it. */
const typed = (text: string, type: unknown): unknown => {
  if (type === 'integer' && /^-?\d{1,15}$/.test(text)) return Number(text)
  if (type === 'boolean' && (text === 'true' || text === 'false')) return text === 'true'
  return text
}
