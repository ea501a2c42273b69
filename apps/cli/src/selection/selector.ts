import { LISTED_STATUSES, type ListFilters, parseLabelFilters } from '@dbcluster/protocol'
import { type Command, Option } from 'commander'
import { listOption } from '../terminal/options.js'

/** The values of {@link selectorOptions}. */
export interface SelectorOptions extends Pick<ListFilters, 'match' | 'exclude' | 'copies' | 'prefix'> {
  readonly label?: readonly string[]
}

/** The values of {@link filterOptions}. */
export interface FilterOptions extends SelectorOptions, Pick<ListFilters, 'pattern' | 'status'> {}

/** Adds the options by which every command selects databases. */
export const selectorOptions = (command: Command): Command =>
  command
    .option(
      '--match <pattern>',
      "a name, or a pattern such as 'tenant-*'; ? is one character; may be repeated",
      listOption,
    )
    .option('--exclude <pattern>', 'leave out the databases that match this; may be repeated', listOption)
    .option('--copies', 'a pattern of --match selects restored copies beside other databases too')
    .option('--label <key=value>', 'only databases with this label; may be repeated', listOption)
    .option('--prefix <text>', 'only databases whose name begins with this')

/** Adds the options of {@link selectorOptions}, plus `--pattern` and `--status` for commands that list databases. */
export const filterOptions = (command: Command): Command =>
  selectorOptions(command)
    .option('--pattern <pattern>', 'as one --match with --copies')
    .addOption(new Option('--status <status>', 'only databases with this status').choices(LISTED_STATUSES))

/** Converts options such as `--match` into list filters. Omits options that the user did not give. @throws DbClusterError `INVALID_VALUE` */
export const selectorOf = ({ match, exclude, copies, label, prefix }: SelectorOptions): ListFilters => ({
  ...(match && { match }),
  ...(exclude && { exclude }),
  ...(match && copies && { copies }),
  ...(label && { labels: parseLabelFilters(label) }),
  ...(prefix !== undefined && { prefix }),
})

/** Like {@link selectorOf}, but also converts `--app`, `--pattern` and `--status`. @throws DbClusterError `INVALID_VALUE` */
export const filtersOf = ({
  app,
  pattern,
  status,
  ...selector
}: FilterOptions & { readonly app?: string }): ListFilters & { readonly app?: string } => ({
  ...(app !== undefined && { app }),
  ...selectorOf(selector),
  ...(pattern !== undefined && { pattern }),
  ...(status !== undefined && { status }),
})

/** Whether a command line selects databases by filters. */
export const hasFilters = (options: SelectorOptions): boolean => Object.keys(selectorOf(options)).length > 0

/** Writes filters as options, in a fixed order. Two selections are the same if their texts are. */
export const describeSelection = ({ match = [], exclude = [], copies, labels = {}, prefix }: ListFilters): string => {
  const each = (option: string, values: readonly string[]): readonly string[] =>
    [...new Set(values)].sort().map((value) => `--${option} '${value.replaceAll("'", "'\\''")}'`)
  const pairs = Object.entries(labels).map((label) => label.join('='))
  return [
    ...each('match', match),
    ...each('exclude', exclude),
    ...(copies === true ? ['--copies'] : []),
    ...each('label', pairs),
    ...each('prefix', prefix === undefined ? [] : [prefix]),
  ].join(' ')
}
