import { execFile } from 'node:child_process'
import { copyFileSync, mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { attempt, run } from '../check-report.mjs'
import { podman } from './engine.mjs'

/** A deployment by the compose.yaml of a package, in a folder of its own. `play.mjs` describes the members. */
export class Compose {
  url = 'http://127.0.0.1:8080'
  gateway = 'gateway'
  nodes = ['node1', 'node2', 'node3', 'node4', 'node5']
  #folder

  /** @param dir gets the folder `dbcluster`, after which Compose names the containers and volumes */
  constructor(dir, packageFolder) {
    this.#folder = join(dir, 'dbcluster')
    mkdirSync(this.#folder, { recursive: true })
    copyFileSync(join(packageFolder, 'compose.yaml'), join(this.#folder, 'compose.yaml'))
  }

  /** @param secrets the output of `dbcluster keys secret` */
  writeSecrets(secrets) {
    writeFileSync(join(this.#folder, '.env'), `${secrets}\n`)
  }

  /** Runs a script of the guide in the folder. It may take minutes, so this process goes on meanwhile. */
  type(script) {
    const text = script.replaceAll('docker compose', 'docker-compose')
    return promisify(execFile)('sh', ['-c', text], { cwd: this.#folder, timeout: 900_000 })
  }

  compose(...args) {
    return run('docker-compose', args, { cwd: this.#folder })
  }

  containerOf(name) {
    return `dbcluster-${name}-1`
  }

  start(names) {
    this.compose('up', '--detach', '--no-deps', ...names)
  }

  volumeOf(name) {
    return `dbcluster_${name}`
  }

  /** Without systemd, podman runs a health check only on request. */
  isReady(name) {
    return attempt('podman', ['healthcheck', 'run', this.containerOf(name)]).status === 0
  }

  stop(name) {
    this.compose('stop', name)
  }
}

/** What `dbcluster keys secret` prints. @param volume that of a node whose keys the secret stands for */
export const makeSecrets = (volume) => {
  const dataDir = '/var/lib/dbcluster'
  const [mount, option] = volume === undefined ? [[], []] : [[`--volume=${volume}:${dataDir}`], ['--data-dir', dataDir]]
  return podman('run', '--rm', '--network=none', ...mount, 'dbcluster', 'dbcluster', 'keys', 'secret', ...option)
}
