import type { Command } from 'commander'

/** Makes `url` the default of `--url` for all commands, unless the user selects a local node with an option such as `--data-dir`. */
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
 * Returns a function to call after the command. If `--url` lists several URLs, that function flushes the output and forces the process to exit.
 * Otherwise the exit could take 10 s: the client probes the URLs, and `fetch` keeps trying to reach a silent server even after an abort.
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
