import { spawn } from 'node:child_process'
import { createHash } from 'node:crypto'
import { once } from 'node:events'
import { copyFileSync, cpSync, existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { basename, join } from 'node:path'
import { text } from 'node:stream/consumers'
import { ROOT, run } from '../check-report.mjs'
import { rqlitedPath } from '../rqlited-path.mjs'
import { podman } from './engine.mjs'

/** The stand-in for the image of Node.js, which only a registry has. */
const BASE_IMAGE = 'localhost/dbcluster-check-base'
/** Only Docker's format has a HEALTHCHECK. */
const BUILD = ['build', '--pull-never', '--format=docker', '--layers=false']
const DIRECTORY = join(ROOT, 'node_modules/.cache/dbcluster-container')
const DEBIAN = join(DIRECTORY, 'bookworm')

/** Installs a Debian once. It has the packages that the Dockerfile installs, because the build reaches no mirror. */
export const makeDebian = () => {
  if (existsSync(DEBIAN)) return
  const unfinished = join(DIRECTORY, 'unfinished')
  rmSync(unfinished, { recursive: true, force: true })
  mkdirSync(unfinished, { recursive: true })
  run('debootstrap', ['--variant=minbase', '--include=tini,wget', 'bookworm', unfinished], { timeoutMs: 1_800_000 })
  run('chroot', [unfinished, 'sh', '-ec', 'useradd --uid 1000 --create-home node; apt-get clean'])
  writeFileSync(join(unfinished, 'etc/apt/sources.list'), '')
  renameSync(unfinished, DEBIAN)
}

/** Makes {@link BASE_IMAGE} from that Debian and this Node.js. */
export const importBase = () => {
  copyFileSync(process.execPath, join(DEBIAN, 'usr/local/bin/node'))
  const path = 'ENV PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin'
  run('sh', ['-ec', 'tar -C "$0" -c . | podman import --quiet --change "$1" - "$2"', DEBIAN, path, BASE_IMAGE])
}

/** Builds an image in an unpacked package. The build downloads the rqlited of the checks from loopback. */
export const buildImage = async (folder, tag) => {
  copyFileSync(rqlitedPath(), '/run/rqlited')
  run('tar', ['-C', '/run', '-I', 'gzip -1', '-cf', '/run/rqlite.tar.gz', 'rqlited'])
  const archive = readFileSync('/run/rqlite.tar.gz')
  const server = createServer((_request, response) => response.end(archive)).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const given = Object.entries({
    BASE_IMAGE,
    RQLITE_FROM: `http://127.0.0.1:${server.address().port}/rqlite.tar.gz`,
    RQLITE_SHA256: createHash('sha256').update(archive).digest('hex'),
  }).map(([name, value]) => `--build-arg=${name}=${value}`)
  const build = spawn('podman', [...BUILD, `--tag=${tag}`, '--network=host', ...given, folder], {
    stdio: ['ignore', 'pipe', 'pipe'],
  })
  const [[code], ...printed] = await Promise.all([once(build, 'exit'), text(build.stdout), text(build.stderr)])
  server.close()
  if (code !== 0) throw new Error(printed.join('\n'))
}

/** Puts what the image and compose.yaml of an earlier release need into a folder. */
export const copyRelease = async (commit, folder) => {
  run(process.execPath, ['configs/tooling/build-package.mjs', '@dbcluster/testkit'], { timeoutMs: 900_000 })
  const { earlierRelease } = await import(join(ROOT, 'packages/dev/testkit/dist/index.js'))
  const { root } = await earlierRelease(commit)
  for (const path of ['cli/dist', 'cli/package.json', 'node/Dockerfile', 'node/compose.yaml'])
    cpSync(join(root, 'apps', path), join(folder, basename(path)), { recursive: true })
}

/** Builds the image of that release, with the rqlited of the checks and the stand-in for its base. */
export const buildReleaseImage = (folder, tag) => {
  copyFileSync(rqlitedPath(), join(folder, 'rqlited'))
  const file = join(folder, 'Dockerfile')
  const standingIn = readFileSync(file, 'utf8')
    .replace(/^FROM rqlite.*/m, '')
    .replace('--from=rqlite /bin/rqlited', 'rqlited')
    .replace(/^FROM node:\S+/m, `FROM ${BASE_IMAGE}`)
  writeFileSync(file, standingIn)
  podman(...BUILD, `--tag=${tag}`, '--network=none', folder)
}

/** What the image promises without a network. @returns the faults */
export const imageFaults = (version) => {
  const inImage = (...command) => podman('run', '--rm', '--network=none', '--read-only', 'dbcluster', ...command)
  return [
    [['dbcluster', '--version'], version],
    [['/opt/dbcluster/dist/gateway.js', '--version'], version],
    [['id', '-u'], '1000'],
    [['cat', '/proc/1/comm'], 'tini'],
  ].flatMap(([command, expected]) => {
    const printed = inImage(...command)
    return printed === expected ? [] : [`${command.join(' ')} printed ${printed}, not ${expected}`]
  })
}
