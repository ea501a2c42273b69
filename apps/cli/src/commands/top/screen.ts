import type { ReadStream, WriteStream } from 'node:tty'
import { cutTo, withoutControls } from '../../terminal/text-width.js'
import { describeRates, type Rates, sortRates, TOP_SORTS, type TopSort } from './rates.js'

/** Escape codes that enter and leave the alternate screen, and hide and show the cursor. */
const [ENTER, LEAVE] = ['\x1b[?1049h\x1b[?25l', '\x1b[?25h\x1b[?1049l']
const [HOME, CLEAR_LINE, CLEAR_BELOW] = ['\x1b[H', '\x1b[2K', '\x1b[J']
/** q, Escape, Ctrl-C and Ctrl-D. */
const QUIT_KEYS = ['q', 'Q', '\x1b', '\x03', '\x04']
const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const
/** The number of lines above the table's rows: the totals, the keyboard help, an error message, and the header. */
const FIXED_LINES = 4

const SORTS = Object.keys(TOP_SORTS) as TopSort[]

/** The live table of `dbcluster top`. The user selects a sort order by typing the first letter of the order's name. */
export class TopScreen {
  readonly #input: ReadStream
  readonly #output: WriteStream
  readonly #quit = new AbortController()
  #sort: TopSort
  #rates: Rates | undefined
  #problem = ''

  constructor(terminal: { readonly input: ReadStream; readonly output: WriteStream }, sort: TopSort) {
    this.#input = terminal.input
    this.#output = terminal.output
    this.#sort = sort
  }

  /** Aborts when the user quits. */
  get signal(): AbortSignal {
    return this.#quit.signal
  }

  /** Takes over the terminal. */
  open(): void {
    if (this.#input.isTTY) this.#input.setRawMode(true).setEncoding('utf8').on('data', this.#onKeys)
    this.#output.on('resize', this.#draw).write(ENTER)
    for (const signal of SIGNALS) process.on(signal, this.#onQuit)
    this.#draw()
  }

  /** Restores the terminal to its state before `open`. */
  close(): void {
    this.#onQuit()
    for (const signal of SIGNALS) process.off(signal, this.#onQuit)
    this.#output.off('resize', this.#draw).write(LEAVE)
    if (this.#input.isTTY) this.#input.off('data', this.#onKeys).setRawMode(false).pause()
  }

  /** Redraws the table with new usage rates, and clears the error message. */
  show(rates: Rates): void {
    this.#rates = rates
    this.#problem = ''
    this.#draw()
  }

  /** Shows why the rates could not be updated. The previous rates stay on the screen. */
  showProblem(message: string): void {
    this.#problem = `No new figures: ${withoutControls(message)}`
    this.#draw()
  }

  readonly #onQuit = (): void => this.#quit.abort()

  readonly #onKeys = (keys: string): void => {
    // Treat an escape sequence as one key. Otherwise an arrow key, whose sequence begins with Escape, would quit the command.
    for (const key of keys.startsWith('\x1b') ? [keys] : keys) {
      if (QUIT_KEYS.includes(key)) return this.#onQuit()
      this.#sort = SORTS.find((sort) => sort[0] === key) ?? this.#sort
    }
    this.#draw()
  }

  readonly #draw = (): void => {
    if (this.signal.aborted) return
    // Fall back to 80 by 24, because a terminal that does not know its size reports 0.
    const [width, height] = [this.#output.columns || 80, this.#output.rows || 24]
    const layout = { rowsMax: Math.max(0, height - FIXED_LINES), width }
    const [head = 'Measuring', , ...rows] = this.#rates ? describeRates(sortRates(this.#rates, this.#sort), layout) : []
    const keys = `Sorted by ${this.#sort}. Keys: ${SORTS.map((sort) => `${sort[0]} ${sort}`).join(', ')}, q quit`
    const lines = [head, keys, this.#problem, ...rows].slice(0, height)
    // Move to the next line before clearing the rest of the screen. Otherwise the last character of a full-width line would be erased too.
    const rest = lines.length < height ? `\r\n${CLEAR_BELOW}` : ''
    this.#output.write(`${HOME}${lines.map((line) => `${CLEAR_LINE}${cutTo(line, width)}`).join('\r\n')}${rest}`)
  }
}
