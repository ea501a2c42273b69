import { isAscii, isUtf8 } from 'node:buffer'
import { unicodeEncodingOf } from '@dbcluster/base'
import { DbClusterError } from '@dbcluster/protocol'
import { guessOtherThanWestern, guessUtf16, isGarbled, textIn, WESTERN } from './guess-encoding.js'
import { lineError, type OnNote, shown } from './line-error.js'
import { headOf, lineAt, piecesOf, type TextSource } from './text-file.js'

/** How the encoding of a file is found. */
export interface EncodingInit {
  /** The encoding that the user has named. */
  readonly encoding?: string | undefined
  /** Whether a text in UTF-8 may have other bytes too. SQLite stores any bytes as a text, and a dump has them as they are. */
  readonly keepsBytes: boolean
  readonly onNote: OnNote
}

const nameIt = (examples = 'windows-1250, windows-1251, macintosh, shift_jis or gbk'): string =>
  `save the file as UTF-8, or name its encoding, such as ${examples} (--encoding)`

/** The detector gets so many different places with bytes that are not UTF-8. It scores only 16 KiB. */
const PLACES_MAX = 600

/** Finds out how a text file is encoded. @throws DbClusterError `FILE_INVALID` where a guess would be wrong; `INVALID_VALUE` */
export const findEncoding = (path: string, init: EncodingInit): TextSource => {
  const given = init.encoding === undefined ? undefined : knownName(init.encoding)
  const head = headOf({ path, encoding: 'utf-8', start: 0 })
  const mark = head.toString('hex', 0, 4)
  if (mark === 'fffe0000' || mark === '0000feff') throw lineError(1, 'the text is UTF-32', 'save the file as UTF-8')
  if (/^(?:fffe|feff)/.test(mark)) return { path, encoding: unicodeEncodingOf(head), start: 2 }
  const utf8 = { path, encoding: 'utf-8', start: mark.startsWith('efbbbf') ? 3 : 0 }
  if (given !== undefined && given !== 'utf-8') return { ...utf8, encoding: given }
  const wide = given ?? guessUtf16(head) ?? 'utf-8'
  if (wide === 'utf-8') return checkUtf8(utf8, given !== undefined || utf8.start > 0, init)
  init.onNote(`the text was read as ${wide} (--encoding)`)
  return { path, encoding: wide, start: 0 }
}

const knownName = (name: string): string => {
  try {
    return new TextDecoder(name.replace(/^utf(?=\d)/i, 'utf-').replace(/^cp932$/i, 'shift_jis')).encoding
  } catch {
    throw new DbClusterError('INVALID_VALUE', `there is no encoding ${shown(name)}`, {
      hint: 'name one such as utf-8, utf-16le, windows-1252, windows-1251, iso-8859-2, macintosh, shift_jis or gbk',
    })
  }
}

/** @param isDeclared whether the user or a byte order mark says that the text is UTF-8 */
const checkUtf8 = (source: TextSource, isDeclared: boolean, { keepsBytes, onNote }: EncodingInit): TextSource => {
  const { valid, invalid, places, first } = countBytes(source)
  if (first === undefined) return source
  const line = lineAt(source, first.offset)
  if (!isDeclared && invalid > valid) refuseOtherThanWestern([...places.values()], line)
  // Two letters of windows-1252 can be a character of UTF-8 by chance, but seldom are.
  if (!isDeclared && valid <= invalid / 20) {
    const word = shown(textIn(WESTERN, first.word))
    onNote(`the text is not UTF-8, and was read as ${WESTERN}: line ${line} has ${word} (--encoding)`)
    return { ...source, encoding: WESTERN }
  }
  const cause = `${shown(first.word.toString())} is not UTF-8`
  if (!keepsBytes) throw lineError(line, isDeclared ? cause : `${cause}, and other text of the file is`, nameIt())
  onNote(`line ${line}: ${cause}; such bytes were kept as they are (--encoding)`)
  return source
}

/** The detector's guess is only named. It is wrong too often for the rows to depend on it. */
const refuseOtherThanWestern = (places: readonly Buffer[], line: number): void => {
  const other = guessOtherThanWestern(Buffer.concat(places))
  const garbled = places.filter(isGarbled)
  if (garbled.length > places.length / 4)
    throw lineError(line, `the text is neither UTF-8 nor ${WESTERN}`, nameIt(other))
  if (other !== undefined)
    throw lineError(
      line,
      `the text is not UTF-8, and looks more like ${other} than ${WESTERN}`,
      nameIt(`${other} or ${WESTERN}`),
    )
}

interface ByteCounts {
  /** Characters of UTF-8 beyond ASCII. Infinite once a whole piece with such characters is valid. */
  valid: number
  /** Bytes that are not UTF-8. */
  invalid: number
  /** A sample of them with their context, by the bytes next to them. */
  readonly places: Map<string, Buffer>
  first?: { readonly offset: number; readonly word: Buffer }
}

const countBytes = (source: TextSource): ByteCounts => {
  const counts: ByteCounts = { valid: 0, invalid: 0, places: new Map() }
  let rest: Buffer = Buffer.alloc(0)
  let before = 0
  for (const piece of piecesOf(source)) {
    const bytes = Buffer.concat([rest, piece])
    // The last character may go on in the next piece.
    const cut = /[\xc0-\xff][\x80-\xbf]{0,2}$/.exec(bytes.toString('latin1', Math.max(0, bytes.length - 3)))
    const end = bytes.length - (cut?.[0].length ?? 0)
    const whole = bytes.subarray(0, end)
    if (!isUtf8(whole)) countRuns(whole, before, counts)
    else if (!isAscii(whole)) counts.valid = Number.POSITIVE_INFINITY
    rest = bytes.subarray(end)
    before += end
  }
  countRuns(rest, before, counts)
  return counts
}

const countRuns = (bytes: Buffer, before: number, counts: ByteCounts): void => {
  const text = bytes.toString('latin1')
  for (const { 0: run, index } of text.matchAll(/[\x80-\xff]+/g)) {
    if (run.length > 1 && isUtf8(bytes.subarray(index, index + run.length))) {
      counts.valid += run.length / 2
      continue
    }
    counts.invalid += run.length
    const key = counts.places.size < PLACES_MAX && text.slice(Math.max(0, index - 2), index + 4)
    if (key && !counts.places.has(key)) counts.places.set(key, placeAt(text, index))
    if (counts.first !== undefined) continue
    const start = index - (/\w*$/.exec(text.slice(Math.max(0, index - 20), index))?.[0].length ?? 0)
    const word = /^[\w \x80-\xff]*/.exec(text.slice(start, index + 40))?.[0] ?? run
    counts.first = { offset: before + index, word: Buffer.from(word, 'latin1') }
  }
}

/** The word at an index, with a little ASCII on both sides. Other context could end within a character of two bytes. */
const placeAt = (text: string, index: number): Buffer => {
  const before = /[ -~]*$/.exec(text.slice(Math.max(0, index - 10), index))?.[0]
  const after = /^[@-\xff]{0,60}[ -~]{0,10}/.exec(text.slice(index, index + 70))?.[0]
  return Buffer.from(`${before}${after}\n`, 'latin1')
}
