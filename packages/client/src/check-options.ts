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
  const known = (): string[] => Object.keys(names).filter((name) => !name.endsWith(')'))
  const hint = (): string => `its options are ${known().join(', ')}`
  if (typeof options === 'string' || Array.isArray(options) || options instanceof Date)
    throw new DbClusterError(code, `${what} takes its options as an object with their names`, { hint: hint() })
  for (const [name, value] of Object.entries(options ?? {})) {
    if (Object.hasOwn(names, name)) continue
    const fault = `${what} has no option ${JSON.stringify(name)}`
    if (warned.has(fault)) continue
    const isOtherName = (others: string): boolean => !!suggest(name, others.split(' '), { editsMax: () => 0 })
    const meant =
      Object.entries(names).find(([, others]) => isOtherName(others))?.[0] ?? suggest(name, known(), { editsMax })
    // A variable that is not set asks for nothing. But a key without its database would open all.
    if (value === undefined && meant !== 'database') continue
    if (meant) throw new DbClusterError(code, `${fault}; did you mean ${meant}?`, { hint: hint() })
    if (warned.size >= WARNINGS_MAX) continue
    warned.add(fault)
    // biome-ignore lint/suspicious/noConsole: the only way to warn in Node.js, browsers and workers alike
    console.warn(`dbcluster: ${fault}, and ignores it; ${hint()}`)
  }
}
