/**
 * Builds the image, and runs compose.yaml and the pods of the Helm chart as real containers, under a load of writes.
 * It pulls no image, and its traffic stays in namespaces of its own. A failed part leaves its logs in test-logs/containers.
 *
 *     node .ci/check-containers.mjs [compose] [upgrade] [chart] [ipv6] [tls] [updates]
 *
 * Needs root on Linux, and the programs of {@link TOOLS}. The first run installs a Debian below node_modules/.cache.
 */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { isIPv4 } from 'node:net'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { attempt, createReport, ROOT, run, withTempDir } from './check-report.mjs'
import { checkManifests, installChart, lintFaults, WITH_TLS } from './containers/chart.mjs'
import { Compose, makeSecrets } from './containers/compose.mjs'
import { composeUpdateFaults } from './containers/compose-update.mjs'
import { startControlPlane } from './containers/control-plane.mjs'
import { addressOf, allContainers, logOf, removeAll, startEngine, withControlGroups } from './containers/engine.mjs'
import { buildImage, buildReleaseImage, copyRelease, imageFaults, importBase, makeDebian } from './containers/image.mjs'
import { Play } from './containers/play.mjs'
import { Pods } from './containers/pods.mjs'
import { checkUpdates } from './containers/updates.mjs'
import { runInside } from './machines/start-machines.mjs'

/** The programs, and where to get them. */
const TOOLS = [
  {
    programs: ['podman', 'runc', 'iptables', 'ip', 'debootstrap', 'openssl'],
    from: "Debian's podman, runc, catatonit, netavark, aardvark-dns, iptables, iproute2, debootstrap and openssl",
  },
  { parts: ['compose', 'upgrade'], programs: ['docker-compose'], from: "conda-forge's docker-compose" },
  {
    parts: ['chart', 'ipv6', 'tls', 'updates'],
    programs: ['helm', 'kubectl', 'kube-apiserver', 'kube-controller-manager', 'etcd'],
    from: "conda-forge's kubernetes-helm, kubernetes-client, kubernetes-server and etcd",
  },
]
/** The last release whose compose.yaml took the keys from the volume of node1. */
const RELEASE = 'bc3295a3'
const LOGS = join(ROOT, 'test-logs/containers')

/** What every deployment must survive, once it has begun. */
const playAll = async (play, zones) => {
  await play.inspect({ zones })
  await play.coldStart()
  await play.eachNodeDown()
  await play.eachVolumeEmptied()
  await play.rollingRestart()
  await play.growAndShrink()
}

/** Installs the chart in a control plane that runs only for that. */
const podsOf = async ({ step, dir }, { ipFamily = 'IPv4', zones = [], values }) => {
  let installed
  await step('an API server accepts the manifests, and its controllers create the pods', async () => {
    const stop = await startControlPlane(dir)
    try {
      checkManifests()
      installed = await installChart(zones, values)
    } finally {
      stop()
    }
  })
  return new Pods(installed, ipFamily)
}

const PARTS = {
  async compose({ dir, packageFolder, playWith }) {
    const compose = new Compose(dir, packageFolder)
    compose.writeSecrets(makeSecrets())
    const play = playWith(compose)
    await play.begin()
    await play.survives("with one node down, the guide's loop changes the image and keeps a majority", () =>
      composeUpdateFaults(compose),
    )
    await playAll(play, 0)
  },

  async upgrade({ step, dir, packageFolder, playWith }) {
    const releaseFolder = join(dir, '../release')
    const old = new Compose(dir, releaseFolder)
    const play = playWith(old)
    const all = [...play.founders, old.gateway]
    await step(`the image and compose.yaml of ${RELEASE} start`, async () => {
      buildReleaseImage(releaseFolder, 'dbcluster')
      for (const names of [all.slice(0, 1), all.slice(1)]) {
        old.start(names)
        await play.untilReady(names)
      }
      await play.untilMembers()
    })
    await play.startLoad()
    await play.survives('its volumes move to the new image and compose.yaml, and its API key still works', async () => {
      old.compose('down')
      run('podman', ['tag', 'dbcluster-new', 'dbcluster'])
      const compose = new Compose(dir, packageFolder)
      compose.writeSecrets(makeSecrets(compose.volumeOf('node1')))
      compose.start(all)
      await play.untilReady(all)
    })
    await play.eachVolumeEmptied()
  },

  async chart(context) {
    await context.step('helm lint passes, and wrong values are refused', lintFaults)
    const pods = await podsOf(context, { zones: ['zone-a', 'zone-b', 'zone-c'] })
    const play = context.playWith(pods)
    await play.begin()
    await play.survives('a node is not ready while its name leads to its old address', () =>
      pods.restartWithOldName(play.founders[1]),
    )
    await playAll(play, 3)
  },

  async ipv6(context) {
    const play = context.playWith(await podsOf(context, { ipFamily: 'IPv6' }))
    await play.begin()
    await context.step('the nodes have no IPv4 address', () => play.founders.map(addressOf).filter(isIPv4))
    await play.inspect({ zones: 0 })
    await play.coldStart()
    await play.eachVolumeEmptied(play.founders.slice(0, 1))
  },

  async tls(context) {
    const pods = await podsOf(context, { values: WITH_TLS })
    const play = context.playWith(pods)
    const all = [...play.founders, pods.gateway]
    await context.step('nodes and the gateway pass their probes, and serve only HTTPS', async () => {
      pods.start(all)
      await play.untilReady(all)
      return pods.tlsFaults(all)
    })
  },

  async updates({ step, dir }) {
    const stop = await startControlPlane(dir)
    await checkUpdates(step, dir).finally(stop)
  },
}

/** Ends a part after a step that the report has already named. */
class StepFailed extends Error {}

/** Later steps build on earlier ones, so the first that fails ends its part. @returns whether all have passed */
const runPart = async (report, part, steps) => {
  const step = async (name, check) => {
    const sinceMs = performance.now()
    const faults = await Promise.resolve()
      .then(check)
      .catch((error) => [error.message])
    await report.check(`${part}: ${name} (${Math.round((performance.now() - sinceMs) / 1_000)} s)`, () => faults)
    if (faults?.length > 0) throw new StepFailed()
  }
  let play
  try {
    await steps({ step, playWith: (deployment) => (play = new Play(step, deployment)) })
    return true
  } catch (error) {
    if (!(error instanceof StepFailed)) await report.check(part, () => [error.message])
    mkdirSync(LOGS, { recursive: true })
    for (const container of allContainers()) writeFileSync(join(LOGS, `${part}-${container}.log`), logOf(container))
    return false
  } finally {
    await play?.end()
    removeAll()
  }
}

const inside = async (root, parts) => {
  const report = createReport()
  const packageFolder = join(root, 'package')
  await startEngine(root)
  const isBuilt = await runPart(report, 'image', async ({ step }) => {
    await step('the Dockerfile builds on a stand-in for its base', () => {
      importBase()
      return buildImage(packageFolder, 'dbcluster-new')
    })
    run('podman', ['tag', 'dbcluster-new', 'dbcluster'])
    const { version } = JSON.parse(readFileSync(join(packageFolder, 'package.json'), 'utf8'))
    await step('it runs its commands below an init, and not as root', () => imageFaults(version))
  })
  for (const part of isBuilt ? parts : []) {
    const dir = join(root, part)
    mkdirSync(dir)
    run('podman', ['tag', 'dbcluster-new', 'dbcluster'])
    await runPart(report, part, (context) => PARTS[part]({ dir, packageFolder, ...context }))
  }
  report.finish()
  process.exit()
}

const whatIsMissing = (parts) => [
  ...parts
    .filter((part) => !Object.hasOwn(PARTS, part))
    .map((part) => `there is no part ${part}; choose from ${Object.keys(PARTS).join(', ')}`),
  ...(process.getuid() === 0 ? [] : ['run this check as root']),
  ...TOOLS.filter((tools) => tools.parts?.some((part) => parts.includes(part)) ?? true).flatMap(
    ({ programs, from }) => {
      const missing = programs.filter((program) => attempt('which', [program]).status !== 0)
      return missing.length === 0 ? [] : [`not on the PATH: ${missing.join(', ')}. Install ${from}`]
    },
  ),
]

const outside = async (parts) => {
  const missing = whatIsMissing(parts)
  if (missing.length > 0) {
    console.error(missing.join('\n'))
    return 1
  }
  // These steps need package registries, which the containers' network does not reach.
  makeDebian()
  run('npm', ['run', 'pack:dbcluster'], { timeoutMs: 900_000 })
  return withTempDir(async (dir) => {
    run('tar', ['-xzf', join(ROOT, 'dist/dbcluster.tgz'), '-C', dir])
    if (parts.includes('upgrade')) await copyRelease(RELEASE, join(dir, 'release'))
    return withControlGroups(() => runInside([fileURLToPath(import.meta.url), 'inside', dir, ...parts], process.env))
  })
}

// With a handler, Ctrl-C waits for the command that runs. So the outer process cleans up after the inner one has ended.
process.on('SIGINT', () => process.exit(130))
const given = process.argv.slice(2)
if (given[0] === 'inside') await inside(given[1], given.slice(2))
else process.exitCode = await outside(given.length > 0 ? [...new Set(given)] : Object.keys(PARTS))
