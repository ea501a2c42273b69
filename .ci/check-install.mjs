/**
 * Installs dbcluster in each way that the documentation names, in empty directories outside the repository, and writes and
 * reads on three nodes with what came out.
 *
 *     node .ci/check-install.mjs [--npm VERSION] [PART...]
 *
 * Without a part it runs all of `PARTS`. The parts with a git URL install the last commit, not the working tree.
 * `--npm` fetches that version of npm, and uses it instead of the installed one. The part `registry` needs 11.5.1 or newer.
 */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, readdirSync, readFileSync, statSync, symlinkSync, writeFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { parseArgs } from 'node:util'
import { createReport, pack, pnpm, ROOT, run, withTempDir, workspacePackages } from './check-report.mjs'
import { printedDashboardFaults } from './install/dashboard.mjs'
import { checkDeploy, checkUnits, gatewayFaults } from './install/deploy.mjs'
import { checkTypesAndBundle, ENV, queryWithSdk } from './install/sdk.mjs'
import { createUser } from './install/user.mjs'
import { isAllowed } from './licences.mjs'

const { version: VERSION } = JSON.parse(readFileSync(join(ROOT, 'apps/cli/package.json'), 'utf8'))
const GIT_URL = `git+${pathToFileURL(ROOT).href.replace(/\/$/, '')}`
/** From version 12 on, npm refuses a git URL without it. This is the option that the manual names. */
const ALLOW_GIT = /npm install --global (\S+) git\+/.exec(readFileSync(join(ROOT, 'docs/production.md'), 'utf8'))[1]
const COMMANDS = ['dbcluster', 'dbcluster-node', 'dbcluster-gateway']
const NOTICES = 'dist/THIRD-PARTY-NOTICES.txt'
const FILES = ['LICENSE', 'Dockerfile', 'compose.yaml', 'dbcluster-node.service']

/**
 * Runs an install. A warning, such as EBADENGINE, is a fault, unless it concerns the machine's own `.npmrc`.
 * Of a git URL, npm says that it has no checksum and runs a script.
 */
const install = (user, cwd, line) => {
  const lines = user.sh(cwd, line).split('\n')
  const isExpected = (text) =>
    /Unknown (user|global) config/.test(text) ||
    (line.includes(GIT_URL) && /skipping integrity check|install-scripts/.test(text))
  const warnings = lines.filter((text) => /\bwarn/i.test(text) && !isExpected(text))
  if (warnings.length > 0) throw new Error(warnings.join('\n'))
}

const versionFaults = (user, cwd, command) => {
  const printed = user.sh(cwd, `${command} --version`).trim()
  return printed.split('\n').at(-1) === VERSION ? [] : [`${command} --version printed ${printed}, not ${VERSION}`]
}

/** A bundled library is no dependency of the package, so only its notice shows its licence. */
const licenceFaults = (folder) => {
  const notices = [...readFileSync(join(folder, NOTICES), 'utf8').matchAll(/^===== (\S+ \S+) \((.*)\)$/gm)]
  if (notices.length === 0) return [`${NOTICES} names no library`]
  return notices.flatMap(([, name, licence]) => (isAllowed(licence) ? [] : `${name} has the licence ${licence}`))
}

const packageFaults = (user, folder, bin) => [
  ...FILES.filter((file) => !existsSync(join(folder, file))).map((file) => `${folder} has no ${file}`),
  ...licenceFaults(folder),
  ...COMMANDS.flatMap((command) => versionFaults(user, bin, `./${command}`)),
]

/** A write and a read with the command, which finds the cluster of `dev` by itself. */
const shellFaults = (user, cwd, command) => {
  const sql = 'CREATE TABLE t (n); INSERT INTO t VALUES (42); SELECT n FROM t'
  const printed = user.sh(cwd, `${command} db shell notes --create "${sql}"`)
  return /^42$/m.test(printed) ? [] : [`db shell printed ${printed}`]
}

const lastChange = (folder) =>
  Math.max(...['.', ...readdirSync(folder, { recursive: true })].map((file) => statSync(join(folder, file)).ctimeMs))

/** `npm install SOURCE` in a project, then the command and `dbcluster/client` there. */
const checkInProject = async (report, user, source, option = '') => {
  const project = user.project('project')
  const folder = join(project, 'node_modules/dbcluster')
  await report.check(`npm install ${source} brings the whole package, without a warning`, () => {
    install(user, project, `npm install ${option} '${source}'`)
    return packageFaults(user, folder, join(project, 'node_modules/.bin'))
  })
  // npx would ask the registry for a package of that name.
  if (!existsSync(join(project, 'node_modules/.bin/dbcluster'))) return
  await report.check(
    'npx dbcluster dev serves the command, the dashboard and dbcluster/client, and changes no installed file',
    () => {
      const before = lastChange(folder)
      return user.withCluster(project, 'npx dbcluster', async (cluster, printed) => {
        queryWithSdk(project, cluster)
        await checkTypesAndBundle(report, project, cluster)
        const faults = [...shellFaults(user, project, 'npx dbcluster'), ...(await printedDashboardFaults(printed))]
        return lastChange(folder) === before ? faults : [...faults, `something wrote to ${folder}`]
      })
    },
  )
  await checkUnits(report, folder)
}

/** Runs `release:publish` as the release workflow does, for the registry at `url`. It has no token for that or any other registry. */
const publish = (home, url) => {
  const userconfig = join(home, 'publisher.npmrc')
  writeFileSync(userconfig, `@dbcluster:registry=${url}\n`)
  const identity = { ACTIONS_ID_TOKEN_REQUEST_URL: `${url}identity`, ACTIONS_ID_TOKEN_REQUEST_TOKEN: 'none' }
  const settings = { npm_config_registry: url, npm_config_userconfig: userconfig, XDG_CACHE_HOME: join(home, 'cache') }
  const env = { ...ENV, CI: 'true', GITHUB_ACTIONS: 'true', ...identity, ...settings }
  const packages = workspacePackages().filter(({ manifest }) => manifest.private !== true)
  for (const { path, manifest } of packages)
    if (/registry/.test(JSON.stringify(manifest.publishConfig ?? {})) || existsSync(join(path, '.npmrc')))
      throw new Error(`${manifest.name} may name a registry of its own; nothing was published`)
  for (const key of ['registry', '@dbcluster:registry'])
    for (const effective of [pnpm(['config', 'get', key], { env }), run('npm', ['config', 'get', key], { env })])
      if (effective.trim() !== url) throw new Error(`${key} is ${effective.trim()}, not ${url}; nothing was published`)
  // The script does nothing between releases, so it gets the version without its suffix.
  const script = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')).scripts['release:publish']
  pnpm(['exec', 'sh', '-c', `npm_package_version=${VERSION.split('-')[0]}; ${script} --tag latest`], {
    env,
    timeoutMs: 1_200_000,
  })
  return packages.map(({ manifest }) => manifest.name)
}

const checkRegistry = async (report, home, url) => {
  await report.check(
    'a release publishes every package to a registry on loopback, without a stored token',
    async () => {
      const names = publish(home, url)
      const answers = await Promise.all(names.map((name) => fetch(`${url}${name}`)))
      return names.filter((_, at) => !answers[at].ok).map((name) => `${name} is not in the registry`)
    },
  )
  // The registry refuses a package that it has.
  await report.check('a repeated release skips what is published', () => void publish(home, url))
  const user = createUser(home, { npm_config_registry: url, 'npm_config_@dbcluster:registry': url })
  const [empty, application] = [user.project('empty'), user.project('application')]
  await report.check('npx dbcluster dev serves an application that ran npm install @dbcluster/client', () =>
    user.withCluster(empty, 'npx --yes dbcluster', async (cluster) => {
      install(user, application, 'npm install @dbcluster/client')
      await checkTypesAndBundle(report, application, cluster)
      user.sh(application, 'npm install @dbcluster/network')
      queryWithSdk(application, cluster)
      await report.check('a gateway that was installed alone serves that cluster', () => {
        const machine = user.project('gateway')
        install(user, machine, 'npm install --omit=optional dbcluster')
        const { nodes, api_key: key } = JSON.parse(readFileSync(cluster, 'utf8'))
        const network = { peers: nodes[0].multiaddrs, keyFile: join(cluster, '../keys/network.key'), key }
        return gatewayFaults(join(machine, 'node_modules/.bin/dbcluster-gateway'), machine, network)
      })
      return shellFaults(user, empty, 'npx --yes dbcluster')
    }),
  )
}

const PARTS = {
  tarball: (report, home) => checkInProject(report, createUser(home), pack('apps/cli', home)),
  deploy: (report) => checkDeploy(report),
  registry: async (report, home) => {
    const upstream = run('npm', ['config', 'get', 'registry'], { env: ENV }).trim()
    const program = join(ROOT, '.ci/install/registry.mjs')
    const registry = spawn(process.execPath, [program, upstream], { stdio: ['pipe', 'pipe', 'inherit'] })
    try {
      await checkRegistry(report, home, String(await once(registry.stdout, 'data')).trim())
    } finally {
      registry.kill()
    }
  },
  git: (report, home) => checkInProject(report, createUser(home), GIT_URL, ALLOW_GIT),
  'git-global': (report, home) =>
    report.check(`npm install --global ${GIT_URL} gives commands that serve a write and a read`, () => {
      const [user, prefix] = [createUser(home), join(home, 'prefix')]
      const [empty, command] = [user.project('empty'), join(prefix, 'bin/dbcluster')]
      install(user, empty, `npm install --global ${ALLOW_GIT} --prefix '${prefix}' '${GIT_URL}'`)
      const faults = packageFaults(user, join(prefix, 'lib/node_modules/dbcluster'), join(prefix, 'bin'))
      return faults.length > 0 ? faults : user.withCluster(empty, command, () => shellFaults(user, empty, command))
    }),
  'git-npx': (report, home) =>
    report.check(`npx ${GIT_URL} --version`, () => {
      const user = createUser(home)
      return versionFaults(user, user.project('empty'), `npx --yes ${ALLOW_GIT} '${GIT_URL}'`)
    }),
}

/** Puts another version of npm first on the PATH. */
const useNpm = (version, folder) => {
  run('npm', ['install', '--prefix', folder, '--no-save', `npm@${version}`], { cwd: folder, env: ENV })
  // A user's PATH has no folder in node_modules.
  for (const name of ['npm', 'npx']) symlinkSync(join(folder, 'node_modules/.bin', name), join(folder, name))
  for (const env of [ENV, process.env]) env.PATH = `${folder}${delimiter}${env.PATH}`
}

const args = process.argv.slice(2).filter((word) => word !== '--')
const { values, positionals: given } = parseArgs({ args, options: { npm: { type: 'string' } }, allowPositionals: true })
const unknown = given.find((name) => !Object.hasOwn(PARTS, name))
if (unknown !== undefined) {
  console.error(`there is no part "${unknown}"; choose from ${Object.keys(PARTS).join(', ')}`)
  process.exit(2)
}
const report = createReport()
await withTempDir(async (tools) => {
  if (values.npm !== undefined) useNpm(values.npm, tools)
  console.log(`npm ${run('npm', ['--version'], { env: ENV }).trim()}`)
  for (const name of given.length > 0 ? given : Object.keys(PARTS)) {
    const startedAtMs = performance.now()
    await withTempDir((home) => PARTS[name](report, home))
    console.log(`the part ${name} took ${Math.round((performance.now() - startedAtMs) / 1000)} s`)
  }
})
report.finish()
