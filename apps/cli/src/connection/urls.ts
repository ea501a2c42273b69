import type { Command } from 'commander'

/**
 * Makes `url` the default of `--url` in all commands. The default does not apply with `--data-dir`, or with an option that
 * conflicts with `--url`, because both select a local node.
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
 * Makes a command with several URLs exit as soon as its output is written. Such a command probes the URLs to find a reachable server.
 * An unanswered probe would delay the exit by 10 s, because `fetch` keeps trying to connect even after an abort.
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
