import { execFile, spawnSync } from 'node:child_process'
import { cpSync } from 'node:fs'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { inTurn, REPOSITORY, startTestCluster, type TestCluster } from '@dbcluster/testkit'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { leaderOf, nodeAt } from '../support/placement.js'

type Command = readonly [program: string, ...args: string[]]

/** How an example of docs/examples is installed and run. */
interface Toolchain {
  /** It succeeds where the toolchain is present. */
  readonly probe: Command
  readonly install: readonly Command[]
  readonly run: Command
}

const PYTHON: Toolchain = {
  probe: ['python3', '-c', 'import sys, ensurepip; assert sys.version_info >= (3, 10)'],
  install: [
    ['python3', '-m', 'venv', '.venv'],
    ['.venv/bin/pip', 'install', '--no-compile', '-r', 'requirements.txt'],
  ],
  run: ['.venv/bin/python', 'main.py'],
}
const GO: Toolchain = { probe: ['go', 'version'], install: [['go', 'build', '-o', 'example']], run: ['./example'] }
const RUST: Toolchain = {
  probe: ['cargo', '--version'],
  install: [['cargo', 'build']],
  run: ['cargo', 'run', '--quiet'],
}

/** What an example does, and what its first and its second run print. */
const ACCOUNTS = {
  does: 'makes its schema, migrates it and runs transactions',
  outputs: [
    'migrated to version 1\nmigrated to version 2\n500 is too much\nAnn has 70\nBob has 130\n',
    '500 is too much\nAnn has 40\nBob has 160\n',
  ],
}
const REPLICA = {
  does: 'syncs, reads its own write, and opens its file again',
  outputs: [
    '1 at the start\n2 after my write\n2 after their write\n3 after a sync\n',
    '4 at the start\n5 after my write\n5 after their write\n6 after a sync\n',
  ],
}

const EXAMPLES = [
  ['python', PYTHON, ACCOUNTS],
  ['sqlalchemy', PYTHON, ACCOUNTS],
  ['go', GO, ACCOUNTS],
  ['rust', RUST, ACCOUNTS],
  ['embedded-replica-python', PYTHON, REPLICA],
  ['embedded-replica-rust', RUST, REPLICA],
] as const

/** The first build takes minutes, so its folder is kept, as Go keeps its own. */
const CARGO_TARGET_DIR = process.env.CARGO_TARGET_DIR ?? join(homedir(), '.cache', 'dbcluster', 'cargo-target')

let cluster: TestCluster
beforeAll(async () => {
  cluster = await startTestCluster({ sets: ['http.listen=127.0.0.1:0', 'http.processes=1'] })
})
afterAll(() => cluster?.stop())

/** Where the toolchain is missing, its test is reported as skipped. */
const { skip } = test

for (const [name, { probe, install, run }, { does, outputs }] of inTurn(EXAMPLES)) {
  const wherePresent = spawnSync(probe[0], probe.slice(1)).status === 0 ? test : skip
  wherePresent(`the example ${name} ${does} (needs ${probe[0]})`, async () => {
    const cwd = join(cluster.directory, `example-${name}`)
    cpSync(join(REPOSITORY, 'docs/examples', name), cwd, { recursive: true })
    await cluster.ask(0, { op: 'open', database: name })
    const follower = nodeAt(cluster, ((await leaderOf(cluster, 0, name)) + 1) % cluster.nodes.length)
    const database = { DATABASE_URL: `${follower.url}/db/${name}/`, DATABASE_TOKEN: cluster.key }
    const env = { ...process.env, CARGO_TARGET_DIR, ...database }
    const outputOf = async ([program, ...args]: Command): Promise<string> =>
      (await promisify(execFile)(program, args, { cwd, env })).stdout
    for (const command of install) await outputOf(command)

    for (const output of outputs) expect(await outputOf(run)).toBe(output)
  })
}
