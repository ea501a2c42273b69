import { createInterface } from 'node:readline'
import type { Readable, Writable } from 'node:stream'
import { complete } from './completion.js'
import type { History } from './history.js'
import { SessionInput } from './session-input.js'
import type { Shell } from './shell.js'

/** What an interactive shell needs beside the session. */
export interface InteractiveInit {
  readonly shell: Shell
  /** A terminal. */
  readonly input: Readable
  readonly output: Writable
  readonly history: History
}

/** Reads lines from a terminal until Ctrl-D or `.quit`. */
export const runInteractive = async ({ shell, input, output, history }: InteractiveInit): Promise<void> => {
  const lines = new SessionInput(shell)
  const terminal = createInterface({
    input,
    output,
    terminal: true,
    history: history.load(),
    removeHistoryDuplicates: true,
    completer: (typed: string, done: (error: null, result: [string[], string]) => void) => {
      const answer = (tables: Awaited<ReturnType<Shell['tables']>>) =>
        done(null, complete(lines.unfinished + typed, tables))
      shell.tables().then(answer, () => answer([]))
    },
  })
  let work: AbortController | undefined
  // Pasted lines wait while a statement runs. Ctrl-C drops them, too.
  let received = 0
  let dropped = 0
  let taken = 0
  terminal.on('line', () => received++)
  const prompt = (): void => {
    const name = `${shell.database.name}${shell.isInTransaction ? '*' : ''}`
    terminal.setPrompt(lines.unfinished === '' ? `${name}> ` : `${' '.repeat(Math.max(0, name.length - 3))}...> `)
    terminal.prompt()
  }
  terminal.on('SIGINT', () => {
    dropped = received
    if (work !== undefined) return work.abort()
    lines.clear()
    // To the end of the line, so that what was typed stays on the screen, and then an empty line.
    terminal.write(null, { ctrl: true, name: 'e' })
    output.write('^C\n')
    terminal.write(null, { ctrl: true, name: 'u' })
    prompt()
  })
  prompt()
  for await (const line of terminal) {
    history.add(line)
    if (taken++ < dropped) continue
    work = new AbortController()
    await lines.take(line, work.signal)
    work = undefined
    if (shell.isOver) break
    prompt()
  }
  if (!shell.isOver) output.write('\n')
  terminal.close()
}
