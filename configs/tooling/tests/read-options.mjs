import { parseArgs } from 'node:util'

/**
 * Parses the command line, and returns what `read({ values, positionals, integer })` makes of it. `integer(name, from, to)` gives
 * a checked number. If anything throws, the process ends with the message and the usage.
 */
export const readOptions = ({ usage, ...config }, read) => {
  try {
    const { values, positionals } = parseArgs({
      args: process.argv.slice(2).filter((word) => word !== '--'),
      ...config,
    })
    const integer = (name, from, to) => {
      const text = values[name]
      if (text === undefined) return undefined
      if (/^\d+$/.test(text) && Number(text) >= from && Number(text) <= to) return Number(text)
      throw new Error(`--${name} must be a whole number from ${from} to ${to}, not "${text}"`)
    }
    return read({ values, positionals, integer })
  } catch (error) {
    process.stderr.write(`${error.message}\n\n${usage}\n`)
    process.exit(2)
  }
}
