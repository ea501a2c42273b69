/** Writes a line to standard error, with the seconds since the command began. */
export const progress = (text: string): void =>
  void process.stderr.write(`${process.uptime().toFixed(0).padStart(5)} s  ${text}\n`)
