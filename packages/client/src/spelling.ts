import { type SettingsChange, USER_KEYED } from '../generated/operations.js'
import { refuseMisspelt } from './check-options.js'
import { fieldsFrom, optionNames } from './options.js'

// The SDK spells all names in camel case. Nodes spell results and settings in snake case.

/** Copies a result of a node, with its fields in camel case. @typeParam T the SDK's type of the result */
export const toCamelCase = <T>(result: unknown): T =>
  renamed(result, (name) => name.replace(/_(.)/g, (_, letter: string) => letter.toUpperCase())) as T

/** Copies a result of the SDK, with its fields as the HTTP API spells them. @typeParam T the protocol's type of the result */
export const toSnakeCase = <T>(result: unknown): T =>
  renamed(result, (name) => name.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`)) as T

/**
 * Settings as the nodes spell them. An unknown name stays, so the nodes refuse it.
 * @throws DbClusterError `INVALID_REQUEST` for a name that resembles a setting, such as `max_size`
 */
export const toNodeSettings = (change: SettingsChange): object => {
  if (typeof change !== 'object' || change === null || Array.isArray(change)) return change
  const names = optionNames('changeSettings', {})
  const others = Object.entries(change).filter(([name]) => !Object.hasOwn(names, name))
  for (const [name] of others) refuseMisspelt('there is no setting', name, names)
  return { ...Object.fromEntries(others), ...fieldsFrom('changeSettings', change) }
}

const renamed = (value: unknown, rename: (name: string) => string): unknown => {
  if (typeof value !== 'object' || value === null) return value
  if (Array.isArray(value)) return value.map((item) => renamed(item, rename))
  const copy: Record<string, unknown> = {}
  for (const [name, field] of Object.entries(value))
    copy[rename(name)] = USER_KEYED.includes(name) ? field : renamed(field, rename)
  return copy
}
