import { closeSync, fstatSync, openSync, readSync, writeSync } from 'node:fs'

/**
 * Flips one bit of a file in place, as a bad disk does.
 * @param choose picks one of the file's bits, given their count
 * @returns the offset of the bit's byte
 */
export const flipBit = (path: string, choose: (bits: number) => number): number => {
  const file = openSync(path, 'r+')
  try {
    const { size } = fstatSync(file)
    if (size === 0) throw new Error(`${path} is empty`)
    const [bit, byte] = [choose(8 * size), Buffer.alloc(1)]
    const at = Math.floor(bit / 8)
    readSync(file, byte, 0, 1, at)
    writeSync(file, Buffer.of(byte.readUInt8() ^ (1 << (bit % 8))), 0, 1, at)
    return at
  } finally {
    closeSync(file)
  }
}
