import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { cpSync, existsSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { REPOSITORY, startTestCluster, type TestCluster } from '@dbcluster/testkit'
import { afterAll, beforeAll, test } from '@jest/globals'
import { leaderOf, nodeAt } from '../test/support/placement.js'

type Command = readonly [program: string, ...args: string[]]

/** How an application is installed and run, by the file that lists its packages. */
const TOOLCHAINS: Readonly<Record<string, readonly Command[]>> = {
  'requirements.txt': [
    ['python3', '-m', 'venv', '.venv'],
    ['.venv/bin/pip', 'install', '--quiet', '--no-compile', '-r', 'requirements.txt'],
    ['.venv/bin/python', 'main.py'],
  ],
  'package.json': [
    ['npm', 'install', '--no-audit', '--no-fund', '--loglevel=error'],
    ['npm', 'start', '--silent'],
  ],
}

const FOLDER = join(REPOSITORY, 'packages/dev/acceptance/applications')
const APPLICATIONS = readdirSync(FOLDER, { withFileTypes: true }).flatMap((one) => (one.isDirectory() ? one.name : []))
const LIMIT_MS = 15 * 60_000
const NO_TELEMETRY = { DO_NOT_TRACK: '1', BETTER_AUTH_TELEMETRY: '0', npm_config_update_notifier: 'false' }

let cluster: TestCluster
beforeAll(async () => {
  cluster = await startTestCluster({ sets: ['http.listen=127.0.0.1:0', 'http.processes=1'], gateway: false })
})
// The installed packages of all applications are deleted too.
afterAll(() => cluster?.stop(), LIMIT_MS)

test.each(APPLICATIONS)(
  '%s runs unchanged',
  async (name) => {
    const cwd = join(cluster.directory, `application-${name}`)
    cpSync(join(FOLDER, name), cwd, { recursive: true })
    cpSync(join(FOLDER, 'compare.js'), join(cwd, 'compare.js'))
    const [, commands] = Object.entries(TOOLCHAINS).find(([file]) => existsSync(join(cwd, file))) ?? []
    if (commands === undefined) throw new Error(`${name} has none of ${Object.keys(TOOLCHAINS).join(', ')}`)
    await cluster.ask(0, { op: 'open', database: name })
    const follower = nodeAt(cluster, ((await leaderOf(cluster, 0, name)) + 1) % cluster.nodes.length)
    const database = { DATABASE_URL: `${follower.url}/db/${name}/`, DATABASE_TOKEN: cluster.key }
    const env = { ...process.env, ...NO_TELEMETRY, ...database }
    for (const [program, ...args] of commands) {
      const [status] = await once(spawn(program, args, { cwd, env, stdio: 'inherit', timeout: LIMIT_MS }), 'exit')
      if (status !== 0) throw new Error(`${program} ${args.join(' ')} ended with ${status}`)
    }
  },
  LIMIT_MS,
)
