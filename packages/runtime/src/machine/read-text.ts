import { readFile } from 'node:fs/promises'

/** A file of the kernel. Empty if it is missing: the process has ended, or this is not Linux. */
export const readText = (file: string): Promise<string> => readFile(file, 'latin1').catch(() => '')

/** The number in a line such as `RssAnon:  112 kB` or `anon 4096`. */
export const numberOf = (text: string, key: string): number | undefined => {
  const digits = new RegExp(`^${key}:?\\s+(\\d+)`, 'm').exec(text)?.[1]
  return digits === undefined ? undefined : Number(digits)
}
