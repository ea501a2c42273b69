import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, test } from '@jest/globals'
import { build } from 'esbuild'
import { parse } from 'yaml'
import { createPlayground } from './helpers.js'

const here = (path: string): string => fileURLToPath(new URL(path, import.meta.url))

/** `dbcluster dev` with a stand-in for the node. The test ends when the configuration is written. */
const PROGRAM = `
import { Command } from 'commander'
import { addDevCommand } from '../src/commands/dev.js'
const program = new Command()
addDevCommand(program, { directory: process.cwd(), clustersFolder: 'clusters' }, process.env.STAND_IN)
await program.parseAsync()
`

test('dev takes the options of the first release', async () => {
  const { directory, dispose } = createPlayground()
  const outfile = join(directory, 'dev.mjs')
  try {
    await build({
      stdin: { contents: PROGRAM, resolveDir: here('.') },
      outfile,
      bundle: true,
      platform: 'node',
      format: 'esm',
      conditions: ['@dbcluster/source'],
      banner: { js: "const require = process.getBuiltinModule('node:module').createRequire(import.meta.url);" },
    })
    const options = ['--nodes', '1', '--dir', 'dev', '--gateway-port', '18123', '--set', 'gateway.max_body=1MiB']
    const env = { ...process.env, STAND_IN: here('./fixtures/stand-in-node.mjs') }
    const child = spawn(process.execPath, [outfile, 'dev', ...options], { cwd: directory, env, stdio: 'ignore' })
    const ended = once(child, 'exit')
    while (!existsSync(join(directory, 'dev/node1.yaml')) && child.exitCode === null) {
      await new Promise((resolve) => setTimeout(resolve, 20))
    }
    child.kill('SIGINT')
    await ended
    const { http } = parse(readFileSync(join(directory, 'dev/node1.yaml'), 'utf8'))
    expect(http).toMatchObject({ listen: '127.0.0.1:18123', max_body: '1MiB' })
  } finally {
    await dispose()
  }
})
