import type { ConfigFault } from '../faults.js'

/** Characters that look like a space or like nothing, and that YAML takes for text. They come from web pages and word processors. */
const ODD = '[\\u00a0\\u1680\\u2000-\\u200b\\u202f\\u205f\\u2060\\u3000]'
/** Such a character in the indentation, beside the colon of a key, or at the end of a line without a comment. */
const MISPLACED = new RegExp(`^(?:[ \\t-]*(?:[\\w.]+ *(?=${ODD}\\s*:)|[\\w.]+: *)?|[^#]*(?=${ODD} *\\r?$))(${ODD})`)
const FAULTS_MAX = 10

/** The lines in which an invisible character stands where YAML needs an ordinary space. Such a text may still be valid. */
export const findOddSpaces = (text: string, source: string): readonly ConfigFault[] =>
  text
    .split('\n')
    .flatMap((line, at): ConfigFault | [] => {
      const [start, odd] = MISPLACED.exec(line) ?? []
      if (start === undefined || odd === undefined) return []
      const code = odd.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0')
      const name = ['00A0', '202F'].includes(code) ? 'a no-break space' : 'a special space'
      const message = `${name} (U+${code}) stands here, which YAML takes for text; replace it with an ordinary space`
      return { code: 'YAML_SYNTAX', key: '', message, source, line: at + 1, column: start.length }
    })
    .slice(0, FAULTS_MAX)
