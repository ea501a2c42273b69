import { isUtf8 } from 'node:buffer'
import { piecesOf, sqlSource } from '@dbcluster/copies/files'
import { DbClusterError } from '@dbcluster/protocol'
import { inFile, printNotes } from '../terminal/import-report.js'
import type { Screen } from '../terminal/screen.js'

/**
 * The lines of a text in UTF-8 that arrives in parts, without their line breaks. `readline` is not for files of SQL: it also breaks
 * lines at U+2028, which texts may contain.
 * @param name of the file, for errors
 * @throws DbClusterError `FILE_INVALID` at a line with other bytes, whose letters would be lost
 */
export async function* linesOf(parts: AsyncIterable<Buffer> | Iterable<Buffer>, name: string): AsyncGenerator<string> {
  let rest: Buffer[] = []
  let line = 0
  let isCrlf = false
  const take = (): string => {
    const bytes = Buffer.concat(rest)
    rest = []
    line += 1
    // If lines end as on Windows, the carriage returns belong to no string.
    if (line === 1) isCrlf = bytes.at(-1) === 13
    if (isUtf8(bytes)) return isCrlf ? bytes.toString().replace(/\r$/, '') : bytes.toString()
    throw new DbClusterError('FILE_INVALID', `${name}, line ${line}: the text is not UTF-8`, {
      hint: 'the statements above this line have run. Save the rest as UTF-8; `.read FILE` also takes UTF-16 and windows-1252',
    })
  }
  for await (const part of parts) {
    let from = 0
    for (let end = part.indexOf(10); end >= 0; end = part.indexOf(10, from)) {
      rest.push(part.subarray(from, end))
      from = end + 1
      yield take()
    }
    if (from < part.length) rest.push(part.subarray(from))
  }
  if (rest.length > 0) yield take()
}

/** The lines of a file with SQL text, in any encoding that an import finds. @param notes gets a line if the encoding is a guess */
export const linesOfFile = (path: string, name: string, notes: Screen): AsyncGenerator<string> => {
  try {
    // The shell has no --encoding.
    const onNote = (note: string): void => printNotes(notes, name, [note.replace(' (--encoding)', '')])
    return linesOf(piecesOf(sqlSource(path, undefined, onNote)), name)
  } catch (thrown) {
    throw inFile(name, thrown)
  }
}
