import { isAscii, isUtf8 } from 'node:buffer'
import { DbClusterError } from '@dbcluster/protocol'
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

/** What Excel and other programs for Windows write in Western Europe and America. */
const WINDOWS = 'windows-1252'
const NAME_IT =
  'save the file as UTF-8, or name its encoding, such as windows-1250, windows-1251, macintosh, shift_jis or gbk (--encoding)'

/** Finds out how a text file is encoded. @throws DbClusterError `FILE_INVALID` where a guess would be wrong; `INVALID_VALUE` */
export const findEncoding = (path: string, init: EncodingInit): TextSource => {
  const given = init.encoding === undefined ? undefined : knownName(init.encoding)
  const head = headOf({ path, encoding: 'utf-8', start: 0 })
  const mark = head.toString('hex', 0, 4)
  if (mark === 'fffe0000' || mark === '0000feff') throw lineError(1, 'the text is UTF-32', 'save the file as UTF-8')
  if (/^(?:fffe|feff)/.test(mark)) return { path, encoding: mark < 'ff' ? 'utf-16be' : 'utf-16le', start: 2 }
  const utf8 = { path, encoding: 'utf-8', start: mark.startsWith('efbbbf') ? 3 : 0 }
  if (given !== undefined && given !== 'utf-8') return { ...utf8, encoding: given }
  const wide = given === undefined ? utf16Of(head) : undefined
  if (wide === undefined) return checkUtf8(utf8, given !== undefined || utf8.start > 0, init)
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

/** Detects UTF-16 without a mark: in its ASCII characters, every second byte is zero. */
export const utf16Of = (head: Buffer): string | undefined => {
  const zeros = (side: number): number => head.filter((byte, at) => byte === 0 && at % 2 === side).length
  if (!head.includes(0)) return undefined
  const [even, odd] = [zeros(0), zeros(1)]
  if (Math.max(even, odd) < Math.max(3, head.length / 8) || Math.min(even, odd) > Math.max(even, odd) / 8)
    return undefined
  return even > odd ? 'utf-16be' : 'utf-16le'
}

/** @param isDeclared whether the user or a byte order mark says that the text is UTF-8 */
const checkUtf8 = (source: TextSource, isDeclared: boolean, { keepsBytes, onNote }: EncodingInit): TextSource => {
  const { valid, invalid, notWestern, first } = countBytes(source)
  if (first === undefined) return source
  const line = lineAt(source, first.offset)
  if (!isDeclared && invalid > valid && notWestern > invalid / 4)
    throw lineError(line, `the text is neither UTF-8 nor ${WINDOWS}`, NAME_IT)
  // Two letters of windows-1252 can be a character of UTF-8 by chance, but seldom are.
  if (!isDeclared && valid <= invalid / 20) {
    const word = shown(new TextDecoder(WINDOWS).decode(first.word, { stream: true }))
    onNote(`the text is not UTF-8, and was read as ${WINDOWS}: line ${line} has ${word} (--encoding)`)
    return { ...source, encoding: WINDOWS }
  }
  const cause = `${shown(first.word.toString())} is not UTF-8`
  if (!keepsBytes) throw lineError(line, isDeclared ? cause : `${cause}, and other text of the file is`, NAME_IT)
  onNote(`line ${line}: ${cause}; such bytes were kept as they are (--encoding)`)
  return source
}

interface ByteCounts {
  /** Characters of UTF-8 beyond ASCII. Infinite once a whole piece with such characters is valid. */
  valid: number
  /** Bytes that are not UTF-8. */
  invalid: number
  /** Those of them that are unlikely in a Western text. */
  notWestern: number
  first?: { readonly offset: number; readonly word: Buffer }
}

/** Western words have few letters with accents in a row, and windows-1252 leaves five bytes unused. */
const NOT_WESTERN = /[\x80-\xff]{4}|[\x81\x8d\x8f\x90\x9d]/

/** Signs of windows-1252 that no word has between its letters. They are letters in DOS, on a Mac, or in Central Europe. */
const SIGN_IN_WORD =
  /^[A-Za-z][\x82-\x84\x86-\x89\x8b\x98\x9b\xa1-\xa6\xaf\xb1\xb3\xb6\xb9\xbe\xbf][a-z]|^[a-z][\x8a\x8c\x8e\x94\x9f][a-z]/

const countBytes = (source: TextSource): ByteCounts => {
  const counts: ByteCounts = { valid: 0, invalid: 0, notWestern: 0 }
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
    if (isUtf8(bytes.subarray(index, index + run.length))) {
      counts.valid += run.length / 2
      continue
    }
    counts.invalid += run.length
    if (NOT_WESTERN.test(run) || SIGN_IN_WORD.test(text.slice(index - 1, index + 2))) counts.notWestern += run.length
    if (counts.first !== undefined) continue
    const start = index - (/\w*$/.exec(text.slice(Math.max(0, index - 20), index))?.[0].length ?? 0)
    const word = /^[\w \x80-\xff]*/.exec(text.slice(start, index + 40))?.[0] ?? run
    counts.first = { offset: before + index, word: Buffer.from(word, 'latin1') }
  }
}
