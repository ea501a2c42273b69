import { findEncoding } from './find-encoding.js'
import type { OnNote } from './line-error.js'
import { headOf, type TextSource } from './text-file.js'

/**
 * How to read a file with SQL text. If its statements end as on Windows or on an old Mac, so do the lines in its strings. They get
 * line feeds, as they do in the program `sqlite3`.
 * @throws DbClusterError as {@link findEncoding} does
 */
export const sqlSource = (path: string, encoding: string | undefined, onNote: OnNote): TextSource => {
  const source = findEncoding(path, { encoding, keepsBytes: true, onNote })
  const [, lineEnd] = /;[ \t]*(\r\n|\r|\n)/.exec(headOf(source).toString('latin1')) ?? []
  return lineEnd === '\r\n' || lineEnd === '\r' ? { ...source, lineEnd } : source
}
