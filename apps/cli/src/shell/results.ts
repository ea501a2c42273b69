import { appendFileSync, writeFileSync } from 'node:fs'
import { FormulaFinder, formulaWarning } from '../terminal/formula-finder.js'
import type { Screen } from '../terminal/screen.js'
import { formatRows, type ModeName, type Rows } from './modes.js'

/** How results are printed; dot commands change it. What is undefined follows from the mode. */
export interface ResultSettings {
  mode: ModeName
  /** The table that the mode `insert` writes to. */
  insertTable?: string
  headers?: boolean | undefined
  nullText?: string | undefined
  separator?: string | undefined
}

/** Prints results on the screen or to a file. */
export class Results {
  readonly settings: ResultSettings
  readonly #screen: Screen
  #file: { readonly screen: Screen; readonly isForOne: boolean } | undefined
  readonly #notes: Screen
  /** It warns of formulas once. */
  #hasWarned = false

  constructor(screen: Screen, settings: ResultSettings, notes: Screen = process.stderr) {
    this.#notes = notes
    this.#screen = screen
    this.settings = settings
  }

  /** Cells of the terminal; undefined where a file or another program gets the results. */
  get width(): number | undefined {
    const { isTTY, columns } = this.#output
    return isTTY === true ? columns : undefined
  }

  /** Writes to a file, which it empties, from now on or for one result. Without a file, to the screen again. */
  writeTo(file: string | undefined, isForOne = false): void {
    if (file !== undefined) writeFileSync(file, '')
    this.#file = file === undefined ? undefined : { screen: { write: (text) => appendFileSync(file, text) }, isForOne }
  }

  /** Prints text that is no row, such as a schema. Nothing for an empty one. */
  print(text: string): void {
    if (text !== '') this.#output.write(`${text}\n`)
    this.#end()
  }

  /** Prints one result that comes in parts, as they are. */
  async printParts(parts: AsyncIterable<string>): Promise<void> {
    for await (const part of parts) this.#output.write(part)
    this.#end()
  }

  /** Prints rows in the mode of the settings. */
  printRows(rows: Rows): void {
    const { mode, insertTable: table = 'table', headers, nullText, separator } = this.settings
    this.print(formatRows(mode, rows, { headers, nullText, separator, width: this.width, table }))
    if (mode !== 'csv' || this.#hasWarned) return
    const formulas = new FormulaFinder()
    formulas.addRows(rows.rows)
    this.#hasWarned = formulas.count > 0
    if (this.#hasWarned) this.#notes.write(formulaWarning(formulas))
  }

  get #output(): Screen {
    return this.#file?.screen ?? this.#screen
  }

  #end(): void {
    if (this.#file?.isForOne === true) this.#file = undefined
  }
}
