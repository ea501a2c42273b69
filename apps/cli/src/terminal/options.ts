import { type Command, InvalidArgumentError, Option } from 'commander'
import { formatBytes } from './units.js'

/** Describes the credential that most commands need with `--url`. */
export const APP_KEY = 'an API key of the application'

/** Returns a parser for an option whose value is a whole number between `from` and `to`, inclusive. */
export const integerOption =
  (from: number, to: number) =>
  (text: string): number => {
    const number = Number(text)
    if (/^\d+$/.test(text) && number >= from && number <= to) return number
    throw new InvalidArgumentError(`Expected a whole number from ${from} to ${to}.`)
  }

/** Collects the values of an option that may be given several times. */
export const listOption = (text: string, earlier: readonly string[] = []): readonly string[] => [...earlier, text]

const dataDirOption = (more = ''): Option =>
  // Nodes also read `DBCLUSTER_NODE__DATA_DIR`, so one variable sets the directory for both the node and the CLI.
  new Option('--data-dir <directory>', `data directory of a node on this machine${more}`).env(
    'DBCLUSTER_NODE__DATA_DIR',
  )

/** Creates `--data-dir` for commands that read or write the files of a data directory. */
export const filesOption = (): Option => dataDirOption().default('./data')

/** Creates `--data-dir` for commands that use a local node. If the user omits the option, `chooseDataDir` finds a node. */
export const nodeOption = (): Option => dataDirOption(' (default: ./data, or a node of `npm start`)')

/** Creates the `--url` option for commands that also work over HTTP. `credential` describes the required API key in the help text. */
export const gatewayOption = (credential: string): Option =>
  new Option(
    '--url <url>',
    `use this node or gateway over HTTP, or the first that is up of several, with commas or repeated (env: DBCLUSTER_URL); set DBCLUSTER_API_KEY to ${credential}`,
  ).argParser((url, earlier: string | undefined) => (earlier === undefined ? url : `${earlier},${url}`))

/** Adds the connection options to a command that manages API keys. */
export const keyOptions = (command: Command): Command =>
  command.addOption(nodeOption()).addOption(gatewayOption('a key with the scope admin'))

/** Adds the connection options and `--app` to a command that works on a database. */
export const databaseOptions = (command: Command): Command =>
  command
    .addOption(nodeOption())
    .addOption(gatewayOption(APP_KEY))
    .option(
      '--app <name>',
      'the application that the database belongs to (default: that of the key, or of `npm start`)',
    )

/** Parses a percentage such as `5%` into a fraction from 0 to 1. */
export const percentOption = (text: string): number => {
  const share = Number.parseFloat(text) / 100
  if (/^\d+(\.\d+)? ?%$/.test(text) && share <= 1) return share
  throw new InvalidArgumentError('Expected a percentage from 0% to 100%, such as 5%.')
}

/** Returns a parser that converts a size such as `20MB` or `1.5GiB` into bytes. */
export const sizeOption =
  (maxBytes: number) =>
  (text: string): number => {
    const [, number, prefix = '', binary] = /^(\d+(?:\.\d+)?) ?(?:([KMGT])(I)?)?B$/.exec(text.toUpperCase()) ?? []
    const power = prefix === '' ? 0 : 'KMGT'.indexOf(prefix) + 1
    const bytes = Math.round(Number(number) * (binary === undefined ? 1_000 : 1_024) ** power)
    if (bytes <= maxBytes) return bytes
    throw new InvalidArgumentError(
      `Expected a size with a unit, such as 500KB, 20MB or 1GiB, below ${formatBytes(maxBytes)}.`,
    )
  }

/** `--no-wake`, for the commands that make a database. */
export const noWakeOption = (): Option =>
  new Option('--no-wake', 'leave the new database asleep until its first write; it can be read meanwhile')

/** Parses the name of a file. An empty one may come from an unset variable in a script. */
export const fileOption = (name: string): string => {
  if (name !== '') return name
  throw new InvalidArgumentError('Expected the name of a file.')
}
