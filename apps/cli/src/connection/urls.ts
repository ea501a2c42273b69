import type { Command } from 'commander'

/**
 * Sets the default value of `--url` for all commands. The default is not used if the user has selected a local node.
 * `--data-dir` selects a local node, and so does every option that conflicts with `--url`.
 */
export const useDefaultUrl = (program: Command, url: string | undefined): void => {
  if (url === undefined || url === '') return
  program.hook('preAction', (_program, command) => {
    if (!command.options.some((option) => option.long === '--url')) return
    const given = command.opts()
    const isLocal = command.options.some(
      (option) => given[option.attributeName()] !== undefined && (option.long === '--data-dir' || isLocalOnly(option)),
    )
    if (given.url === undefined && !isLocal) command.setOptionValueWithSource('url', url, 'env')
  })
}

/** Whether a value of `--url` has more than one URL. */
export const hasSeveralUrls = (url: unknown): boolean => typeof url === 'string' && url.includes(',')

/**
 * Forces the process to exit after its output is written, if `--url` lists several URLs. The client probes those URLs to find a reachable server.
 * An unanswered probe would keep the process alive for 10 s, because `fetch` keeps trying to connect even after an abort.
 * @returns a function to call when the command has ended
 */
export const exitWithoutProbes = (program: Command): (() => void) => {
  let mayProbe = false
  program.hook('preAction', (_program, command) => {
    mayProbe = hasSeveralUrls(command.opts().url)
  })
  return () => {
    if (mayProbe) process.stdout.write('', () => process.stderr.write('', () => process.exit()))
  }
}

/** Whether an option conflicts with `--url`. The cast is needed because Commander's types omit the field `conflictsWith`. */
const isLocalOnly = (option: object): boolean =>
  (option as { readonly conflictsWith: readonly string[] }).conflictsWith.includes('url')
