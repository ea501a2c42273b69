import { spawnSync } from 'node:child_process'
import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { REPOSITORY } from '@dbcluster/testkit'
import { expect, test } from '@jest/globals'

/** A fault that somebody might make, and the one test file that must notice it. */
interface PlantedFault {
  readonly fault: string
  /** Folder in `packages/`. */
  readonly package: string
  /** Source file, and what is changed in it. */
  readonly file: string
  readonly text: string
  readonly becomes: string
  readonly noticedBy: string
  /** Part of the name of the test that must fail. */
  readonly failing: string
}

/** Each was planted once, and no test noticed it. */
const FAULTS: readonly PlantedFault[] = [
  {
    fault: 'of two values for one key in one round, the first reaches the disk',
    package: 'coordinator',
    file: 'src/shell/effects.ts',
    text: 'new Map(writes.map((write) => [write.key, write]))',
    becomes: 'new Map([...writes].reverse().map((write) => [write.key, write]))',
    noticedBy: 'test/effect-performer.test.ts',
    failing: 'the last one is on disk',
  },
  {
    fault: 'half of the members count as a majority when memories are read',
    package: 'coordinator',
    file: 'src/core/network/consensus/memory-reader.ts',
    text: 'this.#done.size > this.#roster.members.length / 2',
    becomes: 'this.#done.size >= this.#roster.members.length / 2',
    noticedBy: 'test/memory-reader.test.ts',
    failing: 'what half of the members remember is not enough',
  },
  {
    fault: 'voters are told as they are after the proof',
    package: 'rqlite',
    file: 'src/host/prove-voters.ts',
    text: '() => before,',
    becomes: '() => after,',
    noticedBy: 'test/prove-voters.test.ts',
    failing: 'those from before the proof',
  },
  {
    fault: 'a write counts as not sent when rqlited closed the connection under it',
    package: 'rqlite',
    file: 'src/client/request-error.ts',
    text: "  'UND_ERR_CONNECT_TIMEOUT',\n",
    becomes: "  'UND_ERR_CONNECT_TIMEOUT',\n  'UND_ERR_SOCKET',\n",
    noticedBy: 'test/request-error.test.ts',
    failing: 'UND_ERR_SOCKET',
  },
  {
    fault: 'an operation leaves its gate when it begins',
    package: 'query',
    file: 'src/routing/router.ts',
    text: '    try {\n      this.#checkLife(route)',
    becomes: '    leave()\n    try {\n      this.#checkLife(route)',
    noticedBy: 'test/router.test.ts',
    failing: 'behind its gate until it has ended',
  },
]

/** Runs the test in a copy of its package, which has the fault. @returns what jest printed */
const runTest = ({ package: name, file, text, becomes, noticedBy, failing }: PlantedFault): string => {
  const packages = join(REPOSITORY, 'packages')
  // A neighbour of the package, since what it depends on is linked by relative paths.
  const copy = mkdtempSync(join(packages, 'planted-'))
  try {
    for (const part of ['src', 'test', 'package.json', 'jest.config.mjs', 'tsconfig.json'])
      cpSync(join(packages, name, part), join(copy, part), { recursive: true })
    symlinkSync(join(packages, name, 'node_modules'), join(copy, 'node_modules'))
    const source = readFileSync(join(copy, file), 'utf8')
    if (source.split(text).length !== 2) throw new Error(`${file} does not have this text once: ${text}`)
    writeFileSync(join(copy, file), source.replace(text, becomes))
    const jest = join(REPOSITORY, 'node_modules', 'jest', 'bin', 'jest.js')
    const args = ['--experimental-vm-modules', '--no-warnings', jest, noticedBy, '-t', failing, '--reporters=default']
    return spawnSync(process.execPath, args, { cwd: copy, encoding: 'utf8' }).stderr
  } finally {
    rmSync(copy, { recursive: true, force: true })
  }
}

test.each(FAULTS)('a test notices that $fault', (planted) => {
  const output = runTest(planted)
  expect(output).toMatch(/^Tests: +1 failed, /m)
  // A broken import or a timeout would fail the test too, but not by an expectation.
  expect(output).toMatch(/expect\(received\)/)
})
