/** An output for text, such as `process.stdout`. */
export interface Screen {
  write(text: string): unknown
  readonly isTTY?: boolean | undefined
  /** Width of a terminal, in cells. */
  readonly columns?: number | undefined
}
