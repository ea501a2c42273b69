import { type Results, type SettingsChange, USER_KEYED } from '../generated/operations.js'
import { fieldsFrom, optionNames } from './options.js'

// The SDK spells all names in camel case. Nodes spell results and settings with underscores.

/** The result of an operation as the SDK's methods return it, such as `ResultOf<'status'>`. */
export type ResultOf<O extends keyof Results> = Results[O]

/**
 * Copies a result, and adds each field under its name in camel case. Both names are enumerable, so a copy of the result and its JSON
 * have both.
 * @typeParam T the SDK's type of the result
 */
export const withCamelCase = <T>(result: unknown): T => {
  if (typeof result !== 'object' || result === null) return result as T
  if (Array.isArray(result)) return result.map(withCamelCase) as T
  const copy: Record<string, unknown> = { ...result }
  for (const [name, given] of Object.entries(result)) {
    copy[camelCase(name)] = USER_KEYED.includes(name) ? given : withCamelCase(given)
    if (name.includes('_')) Object.defineProperty(copy, name, aliasOf(camelCase(name)))
  }
  return copy as T
}

/** The key of the values that settings had when they were read. A spread copies it, and JSON leaves it out. */
const AS_READ = Symbol('as read')

/** Lets a later change find out which of its two names a program has changed or removed in a copy of these settings. */
export const withReadValues = <T extends object>(settings: T): T =>
  Object.assign(settings, {
    [AS_READ]: Object.fromEntries(Object.entries(settings).filter(([name]) => name.includes('_'))),
  })

/** If a program has changed or removed one name of a setting, this removes the other name. */
const withoutUntouchedNames = (change: SettingsChange): SettingsChange => {
  const { [AS_READ]: read = {}, ...given }: Record<string, unknown> & { [AS_READ]?: object } = { ...change }
  for (const [name, value] of Object.entries(read)) {
    const [untouched, other] = [name, camelCase(name)].filter((one) => given[one] === value)
    if (untouched !== undefined && other === undefined) delete given[untouched]
  }
  return given
}

/** Settings as the nodes spell them. If a setting has both names, camel case wins. An unknown name stays, so the nodes refuse it. */
export const toNodeSettings = (change: SettingsChange): SettingsChange => {
  if (typeof change !== 'object' || Array.isArray(change)) return change
  const options = optionNames('changeSettings', {})
  const given = withoutUntouchedNames(change)
  const others = Object.entries(given).filter(([name]) => !Object.hasOwn(options, name))
  return { ...Object.fromEntries(others), ...fieldsFrom('changeSettings', given) }
}

/**
 * Settings that have passed through JSON lack the values that were read. If two names of a setting differ there, this removes the one that
 * still has the present value.
 * @param read gets the present settings. It is called only if two names differ
 */
export const withoutStaleNames = async (
  change: SettingsChange,
  read: () => Promise<object>,
): Promise<SettingsChange> => {
  const given: Readonly<Record<string, unknown>> = { ...change }
  const twice = Object.keys(given).filter((name) => name.includes('_') && camelCase(name) in given)
  const differing = twice.filter((name) => given[name] !== undefined && given[name] !== given[camelCase(name)])
  if (differing.length === 0 || AS_READ in given) return change
  const present: Readonly<Record<string, unknown>> = { ...(await read()) }
  const stale = differing.map(camelCase).filter((name) => given[name] === present[name])
  return Object.fromEntries(Object.entries(given).filter(([name]) => !stale.includes(name)))
}

/** Both names stand for one value, also after an assignment. */
const aliasOf = (name: string): PropertyDescriptor & ThisType<Record<string, unknown>> => ({
  configurable: true,
  enumerable: true,
  get() {
    return this[name]
  },
  set(value: unknown) {
    this[name] = value
  },
})

const camelCase = (name: string): string => name.replace(/_(.)/g, (_, letter: string) => letter.toUpperCase())
