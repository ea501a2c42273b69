import { detectAll } from 'jschardet'

/** What Excel and other programs for Windows write in Western Europe and America. */
export const WESTERN = 'windows-1252'

/** The library has models of the Western languages under both names. */
const AS_WESTERN = [WESTERN, 'iso-8859-1']
/** Common encodings that `TextDecoder` has too. Each further one is another chance of a wrong guess. */
const LATIN = ['windows-1250', 'windows-1254', 'windows-1257', 'macintosh']
const OTHER_SCRIPTS = [
  ...[1251, 1253, 1255, 1256].map((page) => `windows-${page}`),
  ...['koi8-r', 'tis-620', 'shift_jis', 'euc-jp', 'euc-kr', 'gb18030', 'big5'],
]

/** What windows-1252 makes of other encodings, and Western languages do not write. The detector misses these in short texts and lists of names. */
const GARBLED = [
  /[\x81\x83\x8d\x8f\x90\x9d]|[\x80-\xff]{4}/, // unused bytes, ƒ, or a word in another script
  /[a-z\xe0-\xf6][\x82\x84\x86-\x89\x8b\x94\x98\x99\x9b\xa1-\xa7\xaf\xb1\xb3\xb6\xb9\xbe\xbf][a-z]/i, // a sign within a word: K„se
  /[a-z][\x8a\x8c\x8e\x9f]|[A-Z][\x8a\x8c\x8e\x9f][a-z]/, // a Mac's vowels as capitals: JosŽ, MŸller
  /[b-df-hj-np-tv-z]\x9a[b-df-hj-np-tv-z]/i, // its ö: Bšhm
  /[\xec\xf9][a-z]|\xf5(?!e)|\xf1(?![aeiouy\xe0-\xfc])|\xe8[aiou]/, // ě, ů, ő, ń and č: Mìsto, Gyõr, Gdañsk
]

/** By how much another encoding must score better than windows-1252. DESIGN.md has the measurement. */
const LEAD = { score: 0.003, factor: 1.25 } as const

/**
 * Detects UTF-16 without a mark: in its ASCII characters, every second byte is zero.
 * The library does not decide this, because it gave the wrong byte order for 8 of 144 samples.
 */
export const guessUtf16 = (head: Buffer): string | undefined => {
  const zeros = (side: number): number => head.filter((byte, at) => byte === 0 && at % 2 === side).length
  if (!head.includes(0)) return undefined
  const [even, odd] = [zeros(0), zeros(1)]
  if (Math.max(even, odd) < Math.max(3, head.length / 8) || Math.min(even, odd) > Math.max(even, odd) / 8)
    return undefined
  return even > odd ? 'utf-16be' : 'utf-16le'
}

/** Whether windows-1252 makes no Western text of these bytes. */
export const isGarbled = (bytes: Buffer): boolean => GARBLED.some((pattern) => pattern.test(bytes.toString('latin1')))

/** The encoding that fits parts of a text clearly better than windows-1252, if there is one. */
export const guessOtherThanWestern = (sample: Buffer): string | undefined => {
  const text = sample.toString('latin1')
  const other = leaderOf(sample, /[\x80-\xff]{3}/.test(text) ? [...LATIN, ...OTHER_SCRIPTS] : LATIN, 1)
  if (other === undefined) return undefined
  // A list of Spanish names can score better as Slovak. Only the words that the two encodings read differently can decide.
  const words = text.split(/[^A-Za-z\x80-\xff]+/).map((word) => Buffer.from(word, 'latin1'))
  const disputed = words.filter((word) => !isSameIn(other, word))
  if (disputed.filter(isGarbled).length > disputed.length / 4) return other
  const joined = disputed.map((word) => word.toString('latin1')).join(' ')
  return leaderOf(Buffer.from(` ${joined} \n`, 'latin1'), [other], LEAD.factor)
}

/** The text of some bytes. Without `stream`, some versions of Node.js decode windows-1252 as ISO 8859-1, which has no euro sign. */
export const textIn = (encoding: string, bytes: Buffer): string =>
  new TextDecoder(encoding).decode(bytes, { stream: true })

const isSameIn = (encoding: string, bytes: Buffer): boolean => textIn(encoding, bytes) === textIn(WESTERN, bytes)

const leaderOf = (sample: Buffer, others: readonly string[], factor: number): string | undefined => {
  const guesses = detectAll(sample, { detectEncodings: [...AS_WESTERN, ...others], minimumThreshold: 0 })
    .map(({ encoding, confidence }) => ({ name: (encoding ?? WESTERN).toLowerCase(), confidence }))
    .map(({ name, confidence }) => ({ name: name.replace('macroman', 'macintosh'), confidence }))
    .sort((a, b) => b.confidence - a.confidence)
  const western = guesses.find(({ name }) => isSameIn(name, sample))?.confidence ?? 0
  const [best] = guesses
  return best !== undefined && best.confidence > western * factor + LEAD.score ? best.name : undefined
}
