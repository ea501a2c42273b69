import { closeSync, openSync, readSync } from 'node:fs'
import { DbClusterError } from '@dbcluster/protocol'

/** How many bytes are inspected. */
const HEAD_BYTES = 4_096

const ADVICE = 'a database is made of a SQLite file, or of SQL text as `sqlite3 FILE .dump` writes it'
const UNPACK = 'unpack it first'
const OTHER_SQL = 'whose SQL is another one than that of SQLite'

/** What people import by mistake, by its first bytes in hexadecimal digits. */
const BINARIES: readonly (readonly [begins: string, what: string, hint: string])[] = [
  ['1f8b', 'the file is compressed with gzip', UNPACK],
  ['504b0304', 'the file is a ZIP archive', UNPACK],
  ['fd377a585a', 'the file is compressed with xz', UNPACK],
  ['28b52ffd', 'the file is compressed with zstd', UNPACK],
  ['5047444d50', 'the file is a dump of PostgreSQL in a format of its own', ADVICE],
]

/** Text files that people import by mistake, by their content. */
const TEXTS: readonly (readonly [has: RegExp, what: string, hint: string])[] = [
  [/^\s*$/, 'the file is empty', 'make the file anew'],
  [/^-- PostgreSQL database dump/m, `the file is a dump of PostgreSQL, ${OTHER_SQL}`, ADVICE],
  [/^-- (?:MySQL|MariaDB) dump/m, `the file is a dump of MySQL, ${OTHER_SQL}`, ADVICE],
  [/^\s*[[{]\s*["{[]/, 'the file is JSON', ADVICE],
]

/** Refuses a file that is neither a SQLite file nor SQL, and names its format. @throws DbClusterError `FILE_INVALID` */
export const refuseForeignFile = (path: string): void => {
  const head = headOf(path)
  const digits = head.toString('hex')
  const isUtf16 = digits.startsWith('fffe') || digits.startsWith('feff')
  const text = isUtf16 ? 'SQL' : head.toString('latin1')
  const [, what, hint] =
    BINARIES.find(([begins]) => digits.startsWith(begins)) ?? TEXTS.find(([has]) => has.test(text)) ?? []
  if (what !== undefined) throw new DbClusterError('FILE_INVALID', what, { hint })
  // No SQL has the character U+0000. Other control characters may be in its texts.
  if (isUtf16 || !head.includes(0)) return
  throw new DbClusterError('FILE_INVALID', 'the file is neither a SQLite file nor a text', {
    hint: `if it is encrypted, decrypt it first; ${ADVICE}`,
  })
}

const headOf = (path: string): Buffer => {
  const file = openSync(path, 'r')
  const head = Buffer.alloc(HEAD_BYTES)
  const length = readSync(file, head)
  closeSync(file)
  return head.subarray(0, length)
}
