/**
 * What happens to a deployment, under load. A deployment has:
 *
 * - `nodes` (five names), `gateway` (a name), and the `url` of the gateway;
 * - `containerOf(name)` and `volumeOf(name)`;
 * - `start(names)`, which creates containers, and `stop(name)`, which ends one in order;
 * - `isReady(name)`, by its own probes.
 */
import { startClients } from '../machines/load.mjs'
import { until } from '../machines/start-machines.mjs'
import { addressOf, logOf, podman } from './engine.mjs'
import { openSleepers } from './sleepers.mjs'

export class Play {
  #step
  #clients
  #sleepers

  constructor(step, deployment) {
    this.#step = step
    this.deployment = deployment
    this.founders = deployment.nodes.slice(0, 3)
  }

  /** Starts everything for the first time, and then the load. */
  async begin() {
    await this.#step('three nodes and a gateway start at once', () =>
      this.#start([...this.founders, this.deployment.gateway]),
    )
    await this.startLoad()
  }

  startLoad() {
    return this.#step('clients write', async () => {
      const { url } = this.deployment
      const [key] = /dbc_[\w-]+/.exec(this.#command('keys', 'create', '--app=myapp'))
      this.#clients = await startClients({ urls: [url], balancer: url, key })
      this.#sleepers = await openSleepers(url, key)
      return this.#lostWrites()
    })
  }

  async end() {
    this.#clients?.stop()
    await this.#sleepers?.close()
  }

  /** A step after which the clients write again, no acknowledged write is lost, and exactly these nodes are members. */
  survives(name, act, members = this.founders) {
    return this.#step(name, async () => {
      const faults = (await act()) ?? []
      return [...faults, ...(await this.#lostWrites()), ...this.#memberFaults(members), ...this.#crashes(members)]
    })
  }

  coldStart() {
    return this.survives('all containers are killed, and start at once', () => {
      const all = [...this.founders, this.deployment.gateway]
      this.#kill(all)
      return this.#start(all)
    })
  }

  async eachNodeDown() {
    for (const down of this.founders) {
      const others = this.founders.filter((name) => name !== down)
      await this.#step(`${down} is down, and the others return with new addresses`, async () => {
        const addresses = () => others.map((name) => addressOf(this.deployment.containerOf(name)))
        const before = addresses()
        this.#kill([...this.founders, this.deployment.gateway])
        await this.#start([...others, this.deployment.gateway])
        const kept = addresses().filter((address) => before.includes(address))
        return [...kept.map((address) => `${address} is no new address`), ...(await this.#lostWrites())]
      })
      await this.#step(`${down} returns`, () => this.#start([down]))
    }
  }

  eachVolumeEmptied(names = this.founders) {
    return this.survives(
      `the volume of ${names.join(', then of ')} is emptied, following only the probes`,
      async () => {
        for (const name of names) {
          this.#kill([name])
          podman('volume', 'rm', this.deployment.volumeOf(name))
          await this.#start([name])
        }
      },
    )
  }

  rollingRestart() {
    return this.survives('a rolling restart follows only the probes', async () => {
      const faults = []
      for (const name of this.founders.toReversed()) {
        faults.push(...this.#stop(name))
        await this.#start([name])
      }
      return faults
    })
  }

  async growAndShrink() {
    const { nodes } = this.deployment
    const added = nodes.slice(3)
    const grow = async () => {
      await this.#start(added)
      await until('replicas on all nodes', () => this.#members().every(({ databases }) => databases > 0))
    }
    await this.survives('three nodes grow to five, which all get replicas', grow, nodes)
    await this.survives('five nodes shrink to three', () =>
      added.toReversed().flatMap((name) => {
        this.#command('node', 'drain', name)
        const faults = this.#stop(name)
        this.#command('node', 'forget', name)
        podman('volume', 'rm', this.deployment.volumeOf(name))
        return faults
      }),
    )
  }

  /** @param zones how many the nodes are in */
  inspect({ zones }) {
    return this.#step('no zombie stays, backups are stored, and only nodes have the secret', async () => {
      const { gateway, containerOf } = this.deployment
      const node = containerOf(this.founders[0])
      // A process whose parent has ended belongs to PID 1.
      const script =
        '(sleep 0.1 &); sleep 1; grep -l "^PPid:.1$" /proc/[0-9]*/status | xargs grep -l "^State:.Z" || true'
      const variables = (container) => podman('exec', container, 'env')
      const [, secret] = /^DBCLUSTER_NETWORK__SECRET=(.+)$/m.exec(variables(node))
      const members = this.#members()
      this.#command('backup', 'now')
      const wrong = {
        'a zombie stays': podman('exec', node, 'sh', '-c', script) !== '',
        'the store has no backup': !podman('exec', node, 'find', '/mnt/backups/databases').includes('myapp_sleeper0'),
        'the gateway has the secret': variables(containerOf(gateway)).includes(secret),
        'a log has the secret': [...this.founders, gateway].some((name) => logOf(containerOf(name)).includes(secret)),
        'a node holds fewer than 10,000 databases': members.some((one) => one.max_databases < 10_000),
        [`the nodes are not in ${zones} zones`]:
          new Set(members.map(({ zone }) => zone).filter(Boolean)).size !== zones,
        'a node serves no HTTP': !podman('exec', node, 'wget', '-qO-', 'http://localhost:8080/readyz'),
      }
      return Object.keys(wrong).filter((fault) => wrong[fault])
    })
  }

  async untilReady(names) {
    for (const name of names) await until(`the readiness of ${name}`, () => this.deployment.isReady(name))
  }

  /** For a release whose containers are healthy before they are members. */
  untilMembers() {
    return until('three members', () => this.#members().length === 3)
  }

  async #start(names) {
    this.deployment.start(names)
    await this.untilReady(names)
  }

  #kill(names) {
    const containers = names.map(this.deployment.containerOf)
    podman('stop', '--time=0', ...containers)
    podman('rm', ...containers)
  }

  /** @returns the faults */
  #stop(name) {
    const container = this.deployment.containerOf(name)
    this.deployment.stop(name)
    const code = podman('inspect', '--format={{.State.ExitCode}}', container)
    podman('rm', container)
    return code === '0' ? [] : [`${name} stopped with the exit code ${code}`]
  }

  #command(...args) {
    return podman('exec', this.deployment.containerOf(this.founders[0]), 'dbcluster', ...args)
  }

  #members() {
    return JSON.parse(this.#command('node', 'list', '--json')).nodes
  }

  #memberFaults(expected) {
    const names = this.#members().map(({ name }) => name)
    return String(names.sort()) === String(expected) ? [] : [`the members are ${names.join(', ')}`]
  }

  /** Compose starts a container again after a crash, which would hide the crash. */
  #crashes(names) {
    const restarts = (name) => podman('inspect', '--format={{.RestartCount}}', this.deployment.containerOf(name))
    return [...names, this.deployment.gateway].flatMap((name) => (restarts(name) === '0' ? [] : `${name} has crashed`))
  }

  async #lostWrites() {
    return [...(await this.#clients.check()), ...(await this.#sleepers.check())]
  }
}
