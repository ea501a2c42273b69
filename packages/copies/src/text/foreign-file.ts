import { DbClusterError } from '@dbcluster/protocol'
import { guessUtf16 } from './guess-encoding.js'
import { headOf } from './text-file.js'

/** How many bytes are inspected. */
const HEAD_BYTES = 4_096

const ADVICE = 'import a SQLite file, SQL text as `sqlite3 FILE .dump` writes it, or CSV'
const UNPACK = 'unpack it first'
const SAVE_AS_CSV = 'save the sheet as CSV, and import that'
const OTHER_SQL = 'whose SQL is another one than that of SQLite'

/** What people import by mistake, by its first bytes in hexadecimal digits. */
const BINARIES: readonly (readonly [begins: string, what: string, hint: string])[] = [
  ['1f8b', 'the file is compressed with gzip', UNPACK],
  ['504b0304', 'the file is a ZIP archive, or a workbook such as .xlsx', `${UNPACK}, or ${SAVE_AS_CSV}`],
  ['d0cf11e0', 'the file is a workbook of Excel', SAVE_AS_CSV],
  ['fd377a585a', 'the file is compressed with xz', UNPACK],
  ['28b52ffd', 'the file is compressed with zstd', UNPACK],
  ['5047444d50', 'the file is a dump of PostgreSQL in a format of its own', ADVICE],
  ['53514c69746520666f726d6174203300', 'the file is a SQLite database', 'make a database of it with `db import`'],
]

/** Text files that people import by mistake, by their content. */
const TEXTS: readonly (readonly [has: RegExp, what: string, hint: string])[] = [
  [/^\s*$/, 'the file is empty', 'save or export the file again'],
  [/^-- PostgreSQL database dump/m, `the file is a dump of PostgreSQL, ${OTHER_SQL}`, ADVICE],
  [/^-- (?:MySQL|MariaDB) dump/m, `the file is a dump of MySQL, ${OTHER_SQL}`, ADVICE],
  [/^\s*[[{]\s*["{[]/, 'the file is JSON', ADVICE],
  [/^\s*<(?:\?xml|!doctype|html|table)\b/i, 'the file is XML or HTML', ADVICE],
]

/**
 * Refuses a file that is neither SQL text nor CSV, and names its format.
 * @returns the beginning of its text
 * @throws DbClusterError `FILE_INVALID`
 */
export const refuseForeignFile = (path: string): string => {
  const head = headOf({ path, encoding: 'utf-8', start: 0 }).subarray(0, HEAD_BYTES)
  const digits = head.toString('hex')
  // Without its zeros and its mark, UTF-16 shows its ASCII characters as every other encoding does.
  const text = head
    .toString('latin1')
    .replace(/^(?:\xef\xbb\xbf|\xff\xfe|\xfe\xff)/, '')
    .replaceAll('\0', '')
  const [, what, hint] =
    BINARIES.find(([begins]) => digits.startsWith(begins)) ?? TEXTS.find(([has]) => has.test(text)) ?? []
  if (what !== undefined) throw new DbClusterError('FILE_INVALID', what, { hint })
  // One byte in ten of random data is a control character. UTF-16 has them too, in letters of other alphabets.
  const controls = head.filter((byte) => byte > 0 && byte < 32 && (byte < 9 || byte > 13)).length
  if (!head.includes(0) || controls < head.length / 20 || isUtf16(head)) return text
  throw new DbClusterError('FILE_INVALID', 'the file is neither a SQLite file nor a text', {
    hint: `if it is encrypted, decrypt it first; ${ADVICE}`,
  })
}

const isUtf16 = (head: Buffer): boolean =>
  /^(?:fffe|feff)/.test(head.toString('hex', 0, 2)) || guessUtf16(head) !== undefined
