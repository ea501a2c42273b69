/**
 * The `prepack` of the package `dbcluster`. Builds it, and adds what only a packed one needs: the SDK with its types, those
 * of the helper for tests, the licences of the bundled libraries, and the files for systemd and Docker.
 */
import './bootstrap/check-node-version.mjs'
import { copyFileSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import ts from 'typescript'
import { build } from './bootstrap/build.mjs'
import { ROOT } from './bootstrap/paths.mjs'
import { pnpmEnvironment } from './bootstrap/pnpm.mjs'
import { writeNotices } from './notices.mjs'

const PACKAGE = join(ROOT, 'apps/cli')
const DIST = join(PACKAGE, 'dist')

const read = (...path) => readFileSync(join(...path), 'utf8')

/** `dbcluster/client` is `@dbcluster/client`, but it takes libp2p from the command's bundle, and has no source maps. */
const addClient = () => {
  const [from, to] = [join(ROOT, 'packages/client/dist'), join(DIST, 'client')]
  rmSync(to, { recursive: true, force: true })
  mkdirSync(to)
  for (const name of readdirSync(from).filter((file) => !file.endsWith('.map'))) {
    const text = read(from, name)
      .replaceAll(/(?<=from |import\()(['"])@dbcluster\/network\1/g, "'../network.js'")
      .replaceAll(/^\/\/# sourceMappingURL=.*\n?/gm, '')
    writeFileSync(join(to, name), text)
  }
}

/** `dbcluster/testing` gives out objects of `dbcluster/client`, so it takes its code and its types from there. */
const addTesting = () => {
  const source = read(PACKAGE, 'src/testing/index.ts')
  const { outputText, diagnostics } = ts.transpileDeclaration(source, { reportDiagnostics: true })
  if (diagnostics.length > 0) throw new Error(`the types of dbcluster/testing: ${diagnostics[0].messageText}`)
  const withClient = (text) =>
    text.replaceAll(/(?<=from )(['"])(@dbcluster\/client|\.\/sdk\.js)\1/g, "'./client/index.js'")
  writeFileSync(join(DIST, 'testing.d.ts'), withClient(outputText))
  writeFileSync(join(DIST, 'testing.js'), withClient(read(DIST, 'testing.js')))
}

/** The units of apps/node start a folder in /opt. Those of the package start its commands, wherever npm has put them. */
const addDeploymentFiles = () => {
  const from = join(ROOT, 'apps/node')
  for (const name of ['Dockerfile', 'compose.yaml']) copyFileSync(join(from, name), join(PACKAGE, name))
  for (const command of ['dbcluster-node', 'dbcluster-gateway']) {
    const unit = read(from, `${command}.service`).replace(/(?<=^ExecStart=\/usr\/bin\/env )node \S+/m, command)
    writeFileSync(join(PACKAGE, `${command}.service`), unit)
  }
}

const code = await build(['dbcluster', '@dbcluster/client'], await pnpmEnvironment())
if (code !== 0) process.exit(code)
addClient()
addTesting()
writeNotices(DIST)
addDeploymentFiles()
