import { suggest } from '@dbcluster/base/portable'
import { DbClusterError, type ErrorCode } from '@dbcluster/protocol/client'

/**
 * Every option of `T`, so that a new one does not compile without its entry. The value has the names that callers may write
 * instead, with spaces between them: those of the command and of HTTP, and likely guesses. Case, `-` and `_` do not count. A key that ends
 * with `)` is no option: it shows another way to do what its names ask for.
 */
export type OptionNames<T = unknown> = Readonly<Record<keyof T | `${string})`, string>>

/** After this many different warnings, a process gets no more. */
const WARNINGS_MAX = 256
/** Shared by all clients: a server may make a client for each request. */
const warned = new Set<string>()

/** `as` is no slip for `at`. */
const editsMax = ({ length }: string): number => Math.min(2, Math.floor(length / 3))

/**
 * Refuses an option that was probably meant to be a known one. Any other unknown option causes one warning, because programs pass
 * objects that have more fields.
 * @param what the method or operation, for messages
 * @throws DbClusterError with `code`
 */
export const checkOptions = (
  what: string,
  options: unknown,
  names: OptionNames,
  code: ErrorCode = 'INVALID_REQUEST',
): void => {
  if (options === undefined) return
  if (typeof options === 'string' || Array.isArray(options) || options instanceof Date)
    throw new DbClusterError(code, `${what} takes its options as an object with their names`, { hint: hintOf(names) })
  for (const [name, value] of Object.entries(options ?? {})) {
    if (Object.hasOwn(names, name)) continue
    const fault = `${what} has no option ${JSON.stringify(name)}`
    if (warned.has(fault)) continue
    const meant = meantBy(name, names)
    // A variable that is not set asks for nothing. But a filter without its database would select all.
    if (value === undefined && meant !== 'database') continue
    if (meant) throw new DbClusterError(code, `${fault}; did you mean ${meant}?`, { hint: hintOf(names) })
    if (warned.size >= WARNINGS_MAX) continue
    warned.add(fault)
    // biome-ignore lint/suspicious/noConsole: the only way to warn in Node.js, browsers and workers alike
    console.warn(`dbcluster: ${fault}, and ignores it; ${hintOf(names)}`)
  }
}

/**
 * The check for a call that makes a key or a token. It refuses each unknown option, because that may have been meant to narrow the credential.
 * @throws DbClusterError `INVALID_REQUEST`
 */
export const checkCredentialOptions = (what: string, options: unknown, names: OptionNames): void => {
  const unknown = Object.keys(isNamed(options) ? options : {}).find((name) => !Object.hasOwn(names, name))
  if (unknown === undefined) return checkOptions(what, options, names)
  const meant = meantBy(unknown, names)
  const fault = `${what} has no option ${JSON.stringify(unknown)}`
  const message = meant
    ? `${fault}; did you mean ${meant}?`
    : `${fault}, so the credential could allow more than you want`
  throw new DbClusterError('INVALID_REQUEST', message, { hint: hintOf(names) })
}

/** Refuses an unknown name that was probably meant to be one of `names`. @throws DbClusterError `INVALID_REQUEST` */
export const refuseMisspelt = (fault: string, name: string, names: OptionNames): void => {
  const meant = meantBy(name, names)
  if (meant)
    throw new DbClusterError('INVALID_REQUEST', `${fault} ${JSON.stringify(name)}; did you mean ${meant}?`, {
      hint: hintOf(names),
    })
}

const isNamed = (options: unknown): options is object =>
  typeof options === 'object' && options !== null && !Array.isArray(options)

const knownOf = (names: OptionNames): string[] => Object.keys(names).filter((name) => !name.endsWith(')'))

const hintOf = (names: OptionNames): string => `its options are ${knownOf(names).join(', ')}`

/** The option that a caller probably meant. */
const meantBy = (name: string, names: OptionNames): string | undefined => {
  const isOtherName = (others: string): boolean => !!suggest(name, others.split(' '), { editsMax: () => 0 })
  return (
    Object.entries(names).find(([, others]) => isOtherName(others))?.[0] ?? suggest(name, knownOf(names), { editsMax })
  )
}
