import { once } from 'node:events'
import { createInterface } from 'node:readline/promises'
import { Writable } from 'node:stream'
import { DbClusterError } from '@dbcluster/protocol'

/** Asks a question on the terminal. @returns the answer, or an empty string if the input ends first, as it may in a script */
export const askUser = async (question: string, output: Writable = process.stdout): Promise<string> => {
  const terminal = createInterface({ input: process.stdin, output })
  const ended = once(terminal, 'close').then(() => undefined)
  try {
    const answer = await Promise.race([terminal.question(question), ended])
    if (answer === undefined) output.write('\n')
    return (answer ?? '').trim()
  } finally {
    terminal.close()
  }
}

/** Reads one line of standard input. A terminal shows the question, but not the answer. @throws DbClusterError `CANCELLED` */
export const askSecret = async (question: string): Promise<string> => {
  const isTerminal = process.stdin.isTTY === true
  const nowhere = new Writable({ write: (_chunk, _encoding, done) => done() })
  const lines = createInterface({ input: process.stdin, output: nowhere, terminal: isTerminal })
  if (isTerminal) process.stderr.write(question)
  try {
    return await new Promise<string>((resolve, reject) => {
      lines.once('line', resolve).once('close', () => resolve(''))
      lines.once('SIGINT', () => reject(new DbClusterError('CANCELLED', 'cancelled with Ctrl+C')))
    })
  } finally {
    lines.close()
    if (isTerminal) process.stderr.write('\n')
  }
}

/** Shows what a command will do, and asks for the name of the database. @throws DbClusterError `CANCELLED` */
export const confirmName = (name: string, consequences: string): Promise<void> =>
  confirm(name, `${consequences}Type the name of the database to go on`)

/** Asks the user to type `answer`. @throws DbClusterError `CANCELLED` if the user types anything else */
export const confirm = async (answer: string, question: string): Promise<void> => {
  const typed = await askUser(`${question} (${answer}): `)
  if (typed === answer) return
  throw new DbClusterError('CANCELLED', `${JSON.stringify(typed)} is not ${answer}: nothing was done`, {
    hint: 'in a script, --yes answers the question',
  })
}
