/** An output for text, such as `process.stdout`. */
export interface Screen {
  write(text: string): unknown
  readonly isTTY?: boolean | undefined
  /** Width of a terminal, in cells. */
  readonly columns?: number | undefined
}

/** Writes each line with a line break, in one call. */
export const print = (screen: Screen, lines: readonly string[]): void => {
  if (lines.length > 0) screen.write(`${lines.join('\n')}\n`)
}
