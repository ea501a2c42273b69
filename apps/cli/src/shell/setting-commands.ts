import { DbClusterError } from '@dbcluster/protocol'
import type { DotCommand } from './dot-command.js'
import { isMode, MODE_NAMES } from './modes.js'

/** Dot commands that change how results are printed. */
export const SETTING_COMMANDS: Readonly<Record<string, DotCommand>> = {
  mode: {
    usage: 'MODE',
    help: `how rows are printed: ${MODE_NAMES.join(', ')}`,
    run: ({ shell }, [mode, insertTable]) => {
      if (mode === undefined) return shell.results.print(shell.results.settings.mode)
      if (!isMode(mode)) throw refuse(`there is no mode ${JSON.stringify(mode)}`, `use one of ${MODE_NAMES.join(', ')}`)
      Object.assign(shell.results.settings, { mode, insertTable, separator: undefined })
    },
  },
  headers: {
    usage: 'on|off',
    help: 'whether list, tabs and csv begin with the names of the columns',
    run: ({ shell }, [value]) => {
      shell.results.settings.headers = isOn(value)
    },
  },
  nullvalue: {
    usage: 'TEXT',
    help: 'what stands for NULL',
    run: ({ shell }, [text = '']) => {
      shell.results.settings.nullText = text
    },
  },
  separator: {
    usage: 'TEXT',
    help: 'what list, tabs and csv write between two columns, and what .import expects there',
    run: ({ shell }, [text]) => {
      shell.results.settings.separator = text
    },
  },
  timer: {
    usage: 'on|off',
    help: 'whether each statement shows how long it took',
    run: ({ shell }, [value]) => {
      shell.timer = isOn(value)
    },
  },
  bail: {
    usage: 'on|off',
    help: 'whether a file ends at the first statement that fails',
    run: ({ shell }, [value]) => {
      shell.bail = isOn(value)
    },
  },
}

const isOn = (value = ''): boolean => {
  if (/^(on|yes|1)$/i.test(value)) return true
  if (/^(off|no|0)$/i.test(value)) return false
  throw refuse(`${JSON.stringify(value)} is neither on nor off`, 'write on or off after the command')
}

const refuse = (message: string, hint: string): DbClusterError =>
  new DbClusterError('INVALID_REQUEST', message, { hint })
