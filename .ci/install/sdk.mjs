/**
 * Installs the SDK as an application's developer gets it: `npm run pack:client`, then the `npm install` that it prints, in an
 * empty directory. Uses it from plain ESM and TypeScript, and bundles it for browsers and Node.js.
 */
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { gzipSync } from 'node:zlib'
import { build } from 'esbuild'
import { ROOT, run, withTempDir } from '../check-report.mjs'

/** What an HTTP-only bundle may weigh, gzipped. */
const BUNDLE_GZIP_MAX_BYTES = 27 * 1_024

/** What an application would write, over HTTP alone: libp2p is not installed, and the error says what to install. */
const HTTP_APPLICATION = `
import assert from 'node:assert/strict'
import { createClient } from '@dbcluster/client'

assert.throws(() => createClient({ url: 'http://127.0.0.1:1' }), { code: 'CONFIG_INVALID' })
const client = createClient({ apiKey: 'k', bootstrapPeers: ['/ip4/127.0.0.1/tcp/1'], networkKey: 'x' })
await assert.rejects(client.connect(), { code: 'CONFIG_INVALID', hint: /npm install @dbcluster\\/network/ })
`

/** The same database over each transport; runs where `@dbcluster/network` is installed too. */
const APPLICATION = `
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { createClient, sql } from '@dbcluster/client'

const cluster = JSON.parse(readFileSync(process.argv[2], 'utf8'))
const [node] = cluster.nodes
const networkKey = readFileSync(node.data_dir + '/keys/network.key', 'utf8')
const bootstrapPeers = cluster.nodes.flatMap((one) => one.multiaddrs)
const clients = {
  http: createClient({ url: cluster.url, apiKey: cluster.api_key }),
  libp2p: createClient({ bootstrapPeers, networkKey, apiKey: cluster.api_key }),
}
for (const [transport, client] of Object.entries(clients)) {
  await client.connect()
  const name = 'install-' + transport + '-' + process.pid
  const db = await client.database(name)
  await db.createTable('CREATE TABLE t (id INTEGER PRIMARY KEY, name TEXT, bytes BLOB)')
  const bytes = new Uint8Array([0, 1, 255])
  const written = await db.execute('INSERT INTO t (id, name, bytes) VALUES (?, ?, ?)', [9007199254740993n, 'Åsa', bytes])
  assert.equal(written.rowsAffected, 1)
  await db.transaction([sql\`INSERT INTO t (name) VALUES (\${'x'})\`, sql.assert(sql\`(SELECT count(*) FROM t) = 2\`)])
  const { rows } = await db.query('SELECT * FROM t WHERE name = :name', { name: 'Åsa' }, { consistency: 'strong' })
  assert.deepEqual(rows, [{ id: 9007199254740993n, name: 'Åsa', bytes }])
  await assert.rejects(db.query('SELEC 1'), (error) => error.name === 'DbClusterError' && error.status === 400)
  assert.equal((await db.status()).replicas.length, 3)
  assert.ok((await client.databases.list()).includes(name))
  await client.databases.delete(name)
  await client.close()
  console.log('queries over ' + transport + ' work')
}
`

/** What a typed application would write; type-checked against the installed declarations. */
const TYPED = `
import { createClient } from '@dbcluster/client'
interface User { readonly id: number; readonly name: string }
export const users = async (): Promise<readonly User[]> => {
  const client = createClient({ url: 'http://127.0.0.1:8080', apiKey: 'dbc_a_b' })
  const db = await client.database('users')
  const { rows } = await db.query<User>('SELECT * FROM users WHERE name LIKE ?', ['A%'])
  return rows
}
`

const BROWSER = `
import { createClient } from '@dbcluster/client'
export const count = async (url, apiKey) => {
  const client = createClient({ url, apiKey })
  const db = await client.database('from-a-bundle')
  const { rows } = await db.query('SELECT 40 + 2 AS answer')
  await client.databases.delete('from-a-bundle')
  return rows[0].answer
}
`

/** An environment without what npm and pnpm add for the scripts that they run. */
export const ENV = Object.fromEntries(
  Object.entries(process.env).filter(([name]) => !/^(npm_|pnpm_|INIT_CWD)/i.test(name)),
)

/** Runs the `npm install` that `npm run pack:client` prints, as printed, in an empty project. Returns what npm said. */
export const installClient = (project, ...options) => {
  const printed = run('npm', ['run', 'pack:client', ...options], { env: ENV, timeoutMs: 600_000 })
  const command = /^ *(npm install .+)$/m.exec(printed)?.[1]
  if (command === undefined) throw new Error(`npm run pack:client printed no npm install\n${printed}`)
  mkdirSync(project)
  return run('sh', ['-c', `${command} 2>&1`], { cwd: project, env: ENV })
}

const installFaults = (project) => {
  const said = installClient(project)
  const packages = readdirSync(join(project, 'node_modules')).filter((name) => !name.startsWith('.'))
  return [
    ...(/\bwarn/i.test(said) ? [`npm warns:\n${said}`] : []),
    ...(String(packages) === '@dbcluster' ? [] : [`it brought other packages: ${packages}`]),
    ...(/^added 1 package\b/m.test(said) ? [] : [`npm did not add one package:\n${said}`]),
  ]
}

/** Writes a program into a project. It imports the SDK from the package `dbcluster`, if the project has no other. */
const writeProgram = (project, name, code) => {
  const hasClient = existsSync(join(project, 'node_modules/@dbcluster/client'))
  writeFileSync(join(project, name), hasClient ? code : code.replace("'@dbcluster/client'", "'dbcluster/client'"))
}

const useFromNode = (project, code, ...args) => {
  writeProgram(project, 'app.mjs', code)
  process.stdout.write(run(process.execPath, ['app.mjs', ...args], { cwd: project, timeoutMs: 120_000 }))
}

const typecheck = (project) => {
  writeProgram(project, 'typed.mts', TYPED)
  const tsc = join(ROOT, 'node_modules/typescript/bin/tsc')
  for (const resolution of ['NodeNext', 'ESNext']) {
    const mode = resolution === 'ESNext' ? ['--moduleResolution', 'bundler'] : []
    const flags = ['--noEmit', '--strict', '--target', 'ES2022', '--lib', 'ES2023,DOM,ESNext.Disposable']
    run(process.execPath, [tsc, ...flags, '--module', resolution, ...mode, 'typed.mts'], { cwd: project })
  }
}

const bundle = async (project, cluster) => {
  writeProgram(project, 'browser.mjs', BROWSER)
  const { outputFiles, metafile } = await build({
    absWorkingDir: project,
    entryPoints: ['browser.mjs'],
    bundle: true,
    minify: true,
    format: 'esm',
    platform: 'browser',
    target: 'es2022',
    metafile: true,
    write: false,
    outfile: 'bundle.mjs',
    logLevel: 'silent',
  })
  const [{ contents }] = outputFiles
  const size = gzipSync(contents).length
  console.log(`the HTTP-only bundle has ${contents.length} bytes, ${size} gzipped`)
  const faults = [
    ...Object.values(metafile.outputs).flatMap(({ imports }) =>
      imports.map(({ path }) => `the bundle imports ${path}`),
    ),
    ...Object.keys(metafile.inputs)
      .filter(
        (input) => input !== 'browser.mjs' && !/^node_modules\/(@dbcluster|dbcluster\/dist)\/client\//.test(input),
      )
      .map((input) => `the bundle holds ${input}`),
    ...(size < BUNDLE_GZIP_MAX_BYTES ? [] : [`${size} bytes gzipped, more than ${BUNDLE_GZIP_MAX_BYTES}`]),
  ]
  if (cluster !== undefined && faults.length === 0) {
    writeFileSync(join(project, 'bundle.mjs'), contents)
    const { count } = await import(pathToFileURL(join(project, 'bundle.mjs')).href)
    const { url, api_key: apiKey } = JSON.parse(readFileSync(cluster, 'utf8'))
    const answer = await count(url, apiKey)
    if (answer !== 42) faults.push(`a query from the bundle answered ${String(answer)}, not 42`)
  }
  return faults
}

/** A server that uses HTTP alone is bundled too, though `@dbcluster/network` is not there. */
const bundleForNode = (project) =>
  build({
    absWorkingDir: project,
    entryPoints: ['browser.mjs'],
    bundle: true,
    format: 'esm',
    platform: 'node',
    write: false,
    logLevel: 'silent',
  }).then(({ warnings }) => warnings.map(({ text }) => text))

/** Writes and reads over HTTP and libp2p, with the SDK that a project has installed. `cluster` is a `cluster.json`. */
export const queryWithSdk = (project, cluster) => useFromNode(project, APPLICATION, cluster)

/** Checks the types of the SDK that a project has installed, and its bundle for browsers. */
export const checkTypesAndBundle = async (report, project, cluster) => {
  await report.check('the installed types fit a strict project', () => typecheck(project))
  await report.check('the HTTP client bundles for browsers, alone and small', () => bundle(project, cluster))
}

/** Adds these checks to a report. With the `cluster.json` of a running cluster, it runs queries too. */
export const checkClientInstall = (report, cluster) =>
  withTempDir(async (dir) => {
    const project = join(dir, 'http')
    await report.check('the SDK installs from one file, alone and without a warning', () => installFaults(project))
    await report.check('the installed SDK loads, and names the package that libp2p needs', () =>
      useFromNode(project, HTTP_APPLICATION),
    )
    await checkTypesAndBundle(report, project, cluster)
    await report.check('the HTTP client bundles for Node.js', () => bundleForNode(project))
    if (cluster === undefined) return
    await report.check('the SDK with libp2p queries a cluster over both transports', () => {
      installClient(join(dir, 'libp2p'), '--', '--libp2p')
      queryWithSdk(join(dir, 'libp2p'), cluster)
    })
  })
