import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { appProgram, eventually } from '@dbcluster/testkit'

/** Runs `dbcluster dashboard`. */
export const startOperatorDashboard = async (dataDir: string) => {
  const child = spawn(process.execPath, [appProgram('cli'), 'dashboard', '--data-dir', dataDir], { stdio: 'pipe' })
  const ended = once(child, 'close')
  let output = ''
  const collect = (text: Buffer): void => {
    output += text
  }
  for (const stream of [child.stdout, child.stderr]) stream.on('data', collect)
  const link = await eventually('the command prints its link', () => {
    const [found] = /http:\S+#key=\S+(?=\n)/.exec(output) ?? []
    if (found === undefined) throw new Error(output)
    return found
  })
  return {
    link,
    /** @returns its exit code */
    stop: async (): Promise<unknown> => {
      child.kill('SIGINT')
      return (await ended)[0]
    },
  }
}
