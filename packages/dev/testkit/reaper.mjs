/**
 * Outlives a test run that can no longer clean up after itself: waits until standard input ends, as it does however
 * its parent ends, then kills every process whose command line names the given directory, and removes that.
 * Its `*.log` files are first copied to LOGS, if that is given.
 *
 *   node reaper.mjs DIRECTORY [LOGS]
 */
import { copyFileSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { basename, join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'

const [directory = '', logs = ''] = process.argv.slice(2)
if (!basename(directory).startsWith('dbcluster-test-')) throw new Error(`${directory} was not made by the testkit`)

const read = (file) => {
  try {
    return readFileSync(file, 'utf8')
  } catch {
    return ''
  }
}

const isOurs = (pid) =>
  pid !== process.pid &&
  read(`/proc/${pid}/cmdline`)
    .split('\0')
    .some((argument) => argument.startsWith(`${directory}/`))

const pids = () => {
  try {
    return readdirSync('/proc')
      .filter((name) => /^\d+$/.test(name))
      .map(Number)
  } catch {
    return []
  }
}

for await (const _ of process.stdin);
// A node that is being killed may just have started another rqlited: look until nobody is left.
for (let round = 0; round < 50; round += 1) {
  const left = pids().filter(isOurs)
  if (left.length === 0) break
  for (const pid of left) {
    try {
      process.kill(pid, 'SIGKILL')
    } catch {
      // It ended by itself.
    }
  }
  await pause(20)
}
try {
  const names =
    logs === '' || !existsSync(directory) ? [] : readdirSync(directory).filter((name) => name.endsWith('.log'))
  if (names.length > 0) mkdirSync(logs, { recursive: true })
  for (const name of names) copyFileSync(join(directory, name), join(logs, `${directory.slice(-6)}-${name}`))
} finally {
  rmSync(directory, { recursive: true, force: true, maxRetries: 5 })
}
