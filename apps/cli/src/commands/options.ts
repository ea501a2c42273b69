import { type Command, InvalidArgumentError, Option } from 'commander'

/** A whole number within bounds. */
export const integerOption =
  (from: number, to: number) =>
  (text: string): number => {
    const number = Number(text)
    if (/^\d+$/.test(text) && number >= from && number <= to) return number
    throw new InvalidArgumentError(`Expected a whole number from ${from} to ${to}.`)
  }

/** An option that a command accepts several times. */
export const listOption = (text: string, earlier: readonly string[]): readonly string[] => [...earlier, text]

const dataDirOption = (more = ''): Option =>
  // Nodes read the same environment variable.
  new Option('--data-dir <directory>', `data directory of a node on this machine${more}`).env(
    'DBCLUSTER_NODE__DATA_DIR',
  )

/** For commands that read or write the files of a data directory. */
export const filesOption = (): Option => dataDirOption().default('./data')

/** For commands about one node. Without it, `chooseDataDir` finds a node. */
export const nodeOption = (): Option => dataDirOption(' (default: ./data, or a node of `npm start`)')

/** For commands that also work over HTTP. @param credential what they need there */
export const gatewayOption = (credential: string): Option =>
  new Option('--url <url>', `use this gateway instead of a local node; set DBCLUSTER_API_KEY to ${credential}`)

/** Adds the options of commands about API keys. */
export const keyOptions = (command: Command): Command =>
  command.addOption(nodeOption()).addOption(gatewayOption('a key with the scope admin'))

/** Adds the options of commands about the data of one database. */
export const databaseOptions = (command: Command): Command =>
  command
    .addOption(nodeOption())
    .addOption(gatewayOption('an API key of the application'))
    .option(
      '--app <name>',
      'the application that the database belongs to (default: that of the key, or of `npm start`)',
    )
