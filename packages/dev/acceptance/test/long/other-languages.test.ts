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

const TOOLCHAINS: Readonly<Record<string, Toolchain>> = {
  python: PYTHON,
  sqlalchemy: PYTHON,
  go: { probe: ['go', 'version'], install: [['go', 'build', '-o', 'example']], run: ['./example'] },
  rust: { probe: ['cargo', '--version'], install: [['cargo', 'build']], run: ['cargo', 'run', '--quiet'] },
}

/** The first build takes minutes, so its folder is kept, as Go keeps its own. */
const CARGO_TARGET_DIR = process.env.CARGO_TARGET_DIR ?? join(homedir(), '.cache', 'dbcluster', 'cargo-target')

let cluster: TestCluster
beforeAll(async () => {
  cluster = await startTestCluster({ sets: ['http.listen=127.0.0.1:0', 'http.processes=1'] })
})
afterAll(() => cluster?.stop())

/** Where the toolchain is missing, its test is reported as skipped. */
const { skip } = test

for (const [name, { probe, install, run }] of inTurn(Object.entries(TOOLCHAINS))) {
  const wherePresent = spawnSync(probe[0], probe.slice(1)).status === 0 ? test : skip
  wherePresent(
    `the example ${name} makes its schema, migrates it and runs transactions (needs ${probe[0]})`,
    async () => {
      const cwd = join(cluster.directory, `example-${name}`)
      cpSync(join(REPOSITORY, 'docs/examples', name), cwd, { recursive: true })
      await cluster.ask(0, { op: 'open', database: name })
      const follower = nodeAt(cluster, ((await leaderOf(cluster, 0, name)) + 1) % cluster.nodes.length)
      const database = { DATABASE_URL: `${follower.url}/db/${name}/`, DATABASE_TOKEN: cluster.key }
      const env = { ...process.env, CARGO_TARGET_DIR, ...database }
      const outputOf = async ([program, ...args]: Command): Promise<string> =>
        (await promisify(execFile)(program, args, { cwd, env })).stdout
      for (const command of install) await outputOf(command)

      const migrated = 'migrated to version 1\nmigrated to version 2\n'
      expect(await outputOf(run)).toBe(`${migrated}500 is too much\nAnn has 70\nBob has 130\n`)
      expect(await outputOf(run)).toBe('500 is too much\nAnn has 40\nBob has 160\n')
    },
  )
}
