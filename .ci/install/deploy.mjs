/**
 * Deploys node and gateway, `pnpm --filter node deploy --prod DIR`, and runs what came out with nothing but Node.js and
 * rqlited: a node founds a network, the `dbcluster` command beside it makes an API key, a gateway answers a query.
 */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, lstatSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { attempt, pnpm, ROOT, run, withTempDir } from '../check-report.mjs'
import { rqlitedPath } from '../rqlited-path.mjs'
import { dashboardFaults } from './dashboard.mjs'

const READY_WITHIN_MS = 60_000
const STOPPED_WITHIN_MS = 30_000
const FOLDER_MAX_BYTES = 55 * 1024 * 1024

/** An environment without this workspace: what a service manager would give. */
const BARE_ENV = { PATH: '/usr/local/bin:/usr/bin:/bin', NODE_ENV: 'production' }

/** Every file and link below a folder; links are not followed. */
const walk = (dir) =>
  readdirSync(dir, { withFileTypes: true }).flatMap((entry) => {
    const path = join(dir, entry.name)
    return entry.isDirectory() ? walk(path) : [path]
  })

/** Links and packages would get lost, or be doubled, where the folder is copied with scp or put into an image. */
const folderFaults = (dir) => {
  const paths = walk(dir)
  const bytes = paths.reduce((sum, path) => sum + lstatSync(path).size, 0)
  console.log(`${dir}: ${paths.length} files, ${(bytes / 1024 / 1024).toFixed(1)} MB`)
  return [
    ...(bytes <= FOLDER_MAX_BYTES ? [] : [`the folder has ${bytes} bytes, more than ${FOLDER_MAX_BYTES}`]),
    ...paths.filter((path) => lstatSync(path).isSymbolicLink()).map((path) => `${path} is a link`),
    ...paths.filter((path) => /\/rqlited?$/.test(path)).map((path) => `${path}: rqlite is installed on its own`),
  ]
}

const versionFaults = (app, dir) => {
  const { version } = JSON.parse(readFileSync(join(ROOT, 'apps', app, 'package.json'), 'utf8'))
  const printed = run(process.execPath, [join(dir, 'dist/main.js'), '--version'], { cwd: dir, env: BARE_ENV })
  return printed.includes(version) ? [] : [`--version printed ${JSON.stringify(printed)}, not ${version}`]
}

export const freePort = async () => {
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address()
  server.close()
  await once(server, 'close')
  return port
}

/** Starts a program in `dir` with the text of a configuration. Gives what it printed, and a way to stop it in order. */
const start = (main, dir, config) => {
  const file = join(mkdtempSync(join(dir, 'config-')), 'config.yaml')
  writeFileSync(file, config)
  const child = spawn(process.execPath, [main, '--config', file], {
    cwd: dir,
    env: BARE_ENV,
    stdio: ['ignore', 'pipe', 'pipe'],
  })
  const exited = once(child, 'exit')
  const program = {
    printed: '',
    get isRunning() {
      return child.exitCode === null && child.signalCode === null
    },
    async stop() {
      child.kill('SIGTERM')
      const late = setTimeout(() => child.kill('SIGKILL'), STOPPED_WITHIN_MS)
      const [code, signal] = await exited
      clearTimeout(late)
      return code === 0 ? [] : [`after SIGTERM ${main} ended with ${code ?? signal}\n${program.printed}`]
    },
  }
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (bytes) => (program.printed += bytes))
  return program
}

/** Asks until something is there, the program has ended or the time is up. */
const until = async (what, program, reached) => {
  for (const deadline = Date.now() + READY_WITHIN_MS; Date.now() < deadline && program.isRunning; ) {
    if (await reached()) return
    await new Promise((resolve) => setTimeout(resolve, 50))
  }
  throw new Error(`${what}: not within ${READY_WITHIN_MS} ms\n${program.printed}`)
}

const nodeConfig = (dataDir, httpPorts, raftPorts) => `
node:
  data_dir: ${JSON.stringify(dataDir)}
  listen_addresses: ["/ip4/127.0.0.1/tcp/0"]
database:
  replication_factor: 1
  max_databases: 1
  port_range_http_start: ${httpPorts}
  port_range_http_end: ${httpPorts}
  port_range_raft_start: ${raftPorts}
  port_range_raft_end: ${raftPorts}
rqlite:
  path: ${JSON.stringify(rqlitedPath())}
`

const gatewayConfig = (port, { peers, keyFile }) => `
gateway:
  listen: "127.0.0.1:${port}"
  bootstrap_peers: ${JSON.stringify(peers)}
  network_key_file: ${JSON.stringify(keyFile)}
`

/**
 * Runs the gateway `main` in `dir`. It must serve a query and the dashboard, and stop in order.
 * @param network the addresses of a node in `peers`, the network's `keyFile`, and an API `key`
 */
export const gatewayFaults = async (main, dir, network) => {
  const port = await freePort()
  const url = `http://127.0.0.1:${port}`
  const gateway = start(main, dir, gatewayConfig(port, network))
  try {
    await until('a gateway that is ready', gateway, () =>
      fetch(`${url}/readyz`).then(
        ({ ok }) => ok,
        () => false,
      ),
    )
    const response = await fetch(`${url}/v1/database/query`, {
      method: 'POST',
      headers: { 'content-type': 'application/json', 'x-api-key': network.key },
      body: JSON.stringify({ database: 'deployed', sql: 'SELECT 40 + 2 AS answer' }),
    })
    const answer = await response.json()
    const faults = answer.items?.[0]?.answer === 42 ? [] : [`the query answered ${JSON.stringify(answer)}`]
    return [...faults, ...(await dashboardFaults(url)), ...(await gateway.stop())]
  } finally {
    if (gateway.isRunning) await gateway.stop()
  }
}

const serve = async (dirs, elsewhere) => {
  const dataDir = join(elsewhere, 'data')
  const config = nodeConfig(dataDir, await freePort(), await freePort())
  const node = start(join(dirs.node, 'dist/main.js'), elsewhere, config)
  try {
    await until('a node that is ready', node, () => existsSync(join(dataDir, 'node.json')))
    const createKey = [join(dirs.node, 'dist/dbcluster.js'), 'keys', 'create', '--app', 'demo', '--data-dir', dataDir]
    const faults = await gatewayFaults(join(dirs.gateway, 'dist/main.js'), elsewhere, {
      peers: JSON.parse(readFileSync(join(dataDir, 'node.json'), 'utf8')).multiaddrs,
      keyFile: join(dataDir, 'keys/network.key'),
      key: run(process.execPath, createKey, { cwd: elsewhere, env: BARE_ENV }).trim(),
    })
    return [...faults, ...(await node.stop())]
  } finally {
    if (node.isRunning) await node.stop()
  }
}

/** Lets systemd verify the two units in a folder. */
export const checkUnits = async (report, folder) => {
  const units = ['dbcluster-node.service', 'dbcluster-gateway.service'].map((unit) => join(folder, unit))
  if (attempt('which', ['systemd-analyze']).status === 0)
    await report.check('systemd accepts both units', () => {
      const { stdout, stderr } = attempt('systemd-analyze', ['verify', ...units])
      return `${stdout}${stderr}` === '' ? [] : [`${stdout}${stderr}`]
    })
  else report.skip('systemd accepts both units', 'systemd-analyze is not installed')
}

/** Adds these checks to a report. */
export const checkDeploy = (report) =>
  withTempDir(async (elsewhere) => {
    const dirs = { node: join(elsewhere, 'node'), gateway: join(elsewhere, 'gateway') }
    let deployed = 0
    for (const [app, dir] of Object.entries(dirs)) {
      await report.check(`pnpm --filter ${app} deploy --prod DIR makes a small folder that stands alone`, () => {
        pnpm(['--filter', app, 'deploy', '--prod', dir])
        deployed += 1
        return [...folderFaults(dir), ...versionFaults(app, dir)]
      })
    }
    if (deployed < 2) return
    await checkUnits(report, dirs.node)
    await report.check('deployed node, command and gateway serve a query and stop in order', () =>
      serve(dirs, elsewhere),
    )
  })
