import { DbClusterError } from '@dbcluster/protocol'
import { table } from '../terminal/table.js'
import type { CommandContext, DotCommand } from './dot-command.js'
import { importCsv } from './import-csv.js'
import { openDatabase } from './open-database.js'
import { printDefinitions, printTables } from './print-schema.js'
import { SETTING_COMMANDS } from './setting-commands.js'

/** The dot commands by name, in the order of the help. */
export const COMMANDS: Readonly<Record<string, DotCommand>> = {
  help: {
    usage: '',
    help: 'this list',
    run: ({ shell }) => shell.results.print(describeCommands()),
  },
  quit: {
    usage: '',
    help: 'end, as Ctrl-D does',
    run: ({ shell }) => {
      shell.isOver = true
    },
  },
  tables: {
    usage: '[PATTERN]',
    help: 'tables and views; the pattern is that of LIKE',
    run: (context, [pattern]) => printTables(context, pattern),
  },
  schema: {
    usage: '[TABLE]',
    help: 'the SQL of tables, indexes, views and triggers',
    run: (context, [name]) => printDefinitions(context, name),
  },
  dump: {
    usage: '',
    help: 'the whole database as SQL, with its rows',
    run: async ({ shell, signal }) => {
      const dump = await shell.database.export({ format: 'sql', signal })
      await shell.results.printParts(dump.pipeThrough(new TextDecoderStream()))
    },
  },
  import: {
    usage: '[OPTIONS] FILE TABLE',
    help: 'add the rows of a CSV file to a table, or create it: --skip, --separator, --encoding, --decimal',
    run: importCsv,
  },
  read: {
    usage: 'FILE',
    help: 'run the statements of a file',
    run: ({ readFile }, [file]) => readFile(required(file)),
  },
  once: {
    usage: 'FILE',
    help: 'write the next result to a file',
    run: ({ shell }, [file]) => shell.results.writeTo(required(file), true),
  },
  output: {
    usage: '[FILE]',
    help: 'write results to a file; without a name, no longer',
    run: ({ shell }, [file]) => shell.results.writeTo(file),
  },
  databases: {
    usage: '',
    help: 'databases of the application',
    run: async ({ shell, signal }) => shell.results.print((await shell.client.databases.list({ signal })).join('\n')),
  },
  open: {
    usage: 'NAME',
    help: 'go on with another database',
    run: async ({ shell }, [name = '']) => shell.use(await openDatabase(shell.client, name)),
  },
  ...SETTING_COMMANDS,
}

/**
 * Runs a line such as `.mode csv`. The beginning of a name is enough, as in `sqlite3`.
 * @throws DbClusterError `INVALID_REQUEST` for an unknown command, and what the command throws
 */
export const runCommand = async (line: string, context: CommandContext): Promise<void> => {
  const [name = '', ...args] = [...line.slice(1).matchAll(/'([^']*)'|"([^"]*)"|(\S+)/g)].map(
    ([, single, double, bare]) => single ?? double ?? bare ?? '',
  )
  const found = Object.keys(COMMANDS).find((known) => name !== '' && known.startsWith(name.toLowerCase()))
  const command = found === undefined ? undefined : COMMANDS[found]
  if (command === undefined) {
    throw new DbClusterError('INVALID_REQUEST', `there is no command .${name}`, { hint: '.help lists the commands' })
  }
  if (command.usage === '' && args.length > 0)
    throw new DbClusterError('INVALID_REQUEST', `.${found} takes no argument, and was given ${args.join(' ')}`, {
      hint: `${command.help}: write .${found} alone`,
    })
  await command.run(context, args)
}

const required = (file: string | undefined): string => {
  if (file !== undefined) return file
  throw new DbClusterError('INVALID_REQUEST', 'the name of a file is missing', { hint: 'write it after the command' })
}

const describeCommands = (): string =>
  table(Object.entries(COMMANDS).map(([name, { usage, help }]) => [`.${name} ${usage}`, help]))
