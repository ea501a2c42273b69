import { closeSync, openSync, readFileSync, statSync, truncateSync, writeSync } from 'node:fs'

const PAGE_BYTES = 4_096

/** Where a file has this text for the last time; its middle if it lacks the text. */
const placeOf = (path: string, text: string): number => {
  const content = readFileSync(path)
  const at = content.lastIndexOf(text)
  return at < 0 ? Math.floor(content.length / 2) : at
}

const overwrite = (path: string, at: number, bytes: Uint8Array): void => {
  const file = openSync(path, 'r+')
  writeSync(file, bytes, 0, bytes.length, at)
  closeSync(file)
}

/** What a bad disk does to a file, in place. The first two hit the given text. A flipped bit turns `1100` into `9100`. */
export const HARMS = {
  'a flipped bit': (path: string, text: string): void => {
    const at = placeOf(path, text)
    overwrite(path, at, Uint8Array.of((readFileSync(path)[at] ?? 0) ^ 0x08))
  },
  'a zeroed page': (path: string, text: string): void => {
    const at = PAGE_BYTES * Math.floor(placeOf(path, text) / PAGE_BYTES)
    overwrite(path, at, Buffer.alloc(Math.min(PAGE_BYTES, statSync(path).size - at)))
  },
  'half a file': (path: string): void => truncateSync(path, Math.floor(statSync(path).size / 2)),
} as const

export type Harm = keyof typeof HARMS
