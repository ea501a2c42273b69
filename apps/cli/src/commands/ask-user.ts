import { once } from 'node:events'
import { createInterface } from 'node:readline/promises'
import { DbClusterError } from '@dbcluster/protocol'

/** Asks a question on the terminal. @returns an empty text when the input ends without an answer, as in a script */
export const askUser = async (question: string): Promise<string> => {
  const terminal = createInterface({ input: process.stdin, output: process.stdout })
  const ended = once(terminal, 'close').then(() => undefined)
  try {
    const answer = await Promise.race([terminal.question(question), ended])
    if (answer === undefined) process.stdout.write('\n')
    return (answer ?? '').trim()
  } finally {
    terminal.close()
  }
}

/** Shows what a command will do, and asks for the name of the database. @throws DbClusterError `CANCELLED` */
export const confirmName = async (name: string, consequences: string): Promise<void> => {
  const typed = await askUser(`${consequences}Type the name of the database to go on (${name}): `)
  if (typed === name) return
  throw new DbClusterError('CANCELLED', `${JSON.stringify(typed)} is not ${name}: nothing was done`, {
    hint: 'in a script, --yes answers the question',
  })
}
