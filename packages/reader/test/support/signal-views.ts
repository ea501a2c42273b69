import { execFileSync } from 'node:child_process'

/** Signals the processes for views that this process has started. @returns their ids */
export const signalViews = (program: string, signal: NodeJS.Signals): readonly number[] =>
  execFileSync('ps', ['-o', 'pid=,args=', '--ppid', String(process.pid)], { encoding: 'utf8' })
    .split('\n')
    .filter((line) => line.includes(`${program} views`))
    .map((line) => Number.parseInt(line, 10))
    .filter((pid) => process.kill(pid, signal))
