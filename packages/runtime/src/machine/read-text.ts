import { closeSync, openSync, readSync } from 'node:fs'

/** The lines that matter are within this many bytes of a file's start. */
const READ_BYTES = 4096

/**
 * The start of a file in /proc or /sys. Empty if it is missing: the process has ended, or this is not Linux. The kernel answers from
 * memory, so a direct read takes microseconds. Through the thread pool it costs many times as much, and is slow on a busy machine.
 */
export const readText = (path: string): string => {
  let file: number | undefined
  try {
    file = openSync(path, 'r')
    const buffer = Buffer.allocUnsafe(READ_BYTES)
    return buffer.toString('latin1', 0, readSync(file, buffer))
  } catch {
    return ''
  } finally {
    if (file !== undefined) closeSync(file)
  }
}

/** The number in a line such as `RssAnon:  112 kB` or `anon 4096`. */
export const numberOf = (text: string, key: string): number | undefined => {
  const digits = new RegExp(`^${key}:?\\s+(\\d+)`, 'm').exec(text)?.[1]
  return digits === undefined ? undefined : Number(digits)
}

/** The fields 3 to 22 of /proc/PID/stat. The second is the command in parentheses, and may hold spaces and parentheses too. */
export const statFieldsOf = (stat: string): readonly string[] => stat.slice(stat.lastIndexOf(')') + 2).split(' ', 20)
