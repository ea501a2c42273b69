import { Slices } from '@dbcluster/base'
import { LateRow } from './results.js'
import { writeMessage } from './values.js'

/** So many values are written within a few milliseconds. */
const PIECE_VALUES = 5_000

/** As {@link writeMessage}, but it lets the event loop run while it writes a long message. */
export const writeInSlices = (message: unknown): string | Promise<string> =>
  sizeOf(message, PIECE_VALUES) < PIECE_VALUES ? writeMessage(message) : writeLong(message as object, new Slices())

const writeLong = async (message: object, slices: Slices): Promise<string> => {
  if (message instanceof LateRow) return writeMessage(message)
  const write = async (value: unknown): Promise<string> => {
    if (slices.isOver) await slices.next()
    return sizeOf(value, PIECE_VALUES) < PIECE_VALUES ? writeMessage(value) : writeLong(value as object, slices)
  }
  // Unlike join(), a sum does not copy the pieces.
  let text = ''
  if (!Array.isArray(message)) {
    for (const [name, value] of Object.entries(message)) {
      if (value !== undefined) text += `${text === '' ? '' : ','}${JSON.stringify(name)}:${await write(value)}`
    }
    return `{${text}}`
  }
  for (const piece of piecesOf(message)) {
    const items = piece.length === 1 ? await write(piece[0] ?? null) : (await write(piece)).slice(1, -1)
    text += text === '' ? items : `,${items}`
  }
  return `[${text}]`
}

/** Divides a list. A piece is short, or has one item. */
function* piecesOf(items: readonly unknown[]): Generator<readonly unknown[], void, undefined> {
  let [from, size] = [0, 1]
  for (const [at, item] of items.entries()) {
    const own = sizeOf(item, PIECE_VALUES)
    if (at > from && size + own >= PIECE_VALUES) {
      yield items.slice(from, at)
      from = at
      size = 1
    }
    size += own
  }
  yield items.slice(from)
}

/** Counts the values of a message, and stops at `max`. */
const sizeOf = (value: unknown, max: number): number => {
  if (typeof value !== 'object' || value === null) return 1
  if (value instanceof LateRow) return value.length
  let size = 1
  for (const inner of Array.isArray(value) ? value : Object.values(value)) {
    size += sizeOf(inner, max - size)
    if (size >= max) break
  }
  return size
}
