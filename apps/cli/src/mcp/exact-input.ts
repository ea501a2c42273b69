import { Transform } from 'node:stream'
import { tagExactArguments } from '@dbcluster/gateway'

/** The protocol's SDK refuses a longer message, so more of a line need not wait here. */
const LINE_MAX_CHARS = 10 * 1024 * 1024

/** Passes lines of JSON on with their arguments tagged. The protocol's SDK parses them, and would turn `4.0` into 4 and round long integers. */
export const createExactInput = (): Transform => {
  const decoder = new TextDecoder()
  let begun = ''
  return new Transform({
    transform(chunk: Uint8Array, _, done) {
      const [first = '', ...others] = decoder.decode(chunk, { stream: true }).split('\n')
      const lines = [begun + first, ...others]
      begun = lines.pop() ?? ''
      for (const line of lines) this.push(`${tagExactArguments(line)}\n`)
      if (begun.length > LINE_MAX_CHARS) {
        this.push(begun)
        begun = ''
      }
      done()
    },
  })
}
