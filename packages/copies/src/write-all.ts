import { writeSync } from 'node:fs'

/** Writes all bytes. A nearly full disk accepts a part of them, and fails only at the next write. */
export const writeAll = (file: number, bytes: Uint8Array, position: number | null = null): void => {
  for (let at = 0; at < bytes.length; ) {
    at += writeSync(file, bytes, at, bytes.length - at, position === null ? null : position + at)
  }
}
