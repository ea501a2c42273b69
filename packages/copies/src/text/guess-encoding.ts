import { detectAll } from 'jschardet'

/** What Excel and other programs for Windows write in Western Europe and America. */
export const WESTERN = 'windows-1252'

/** The library has models of the Western languages under both names. */
const AS_WESTERN = [WESTERN, 'iso-8859-1']
/** Common encodings that `TextDecoder` has too. Each further one is another chance of a wrong guess. */
const OTHERS = [
  ...[1250, 1251, 1253, 1254, 1255, 1256, 1257].map((page) => `windows-${page}`),
  ...['macintosh', 'koi8-r', 'tis-620', 'shift_jis', 'euc-jp', 'euc-kr', 'gb18030', 'big5'],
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

/** The encoding that fits parts of a text clearly better than windows-1252, if there is one. */
export const guessOtherThanWestern = (sample: Buffer): string | undefined => {
  const other = leaderOf(sample, OTHERS, 1)
  if (other === undefined) return undefined
  // A list of Spanish names can score better as Slovak. Only the words that the two encodings read differently can decide.
  const words = sample.toString('latin1').split(/[^A-Za-z\x80-\xff]+/)
  const disputed = words.filter((word) => !isSameIn(other, Buffer.from(word, 'latin1')))
  return leaderOf(Buffer.from(` ${disputed.join(' ')} \n`, 'latin1'), [other], LEAD.factor)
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
