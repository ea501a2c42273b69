import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { cpSync, mkdirSync, writeFileSync } from 'node:fs'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { attempt, run } from '../check-report.mjs'

/** Begins the names of the machines' control groups. */
const GROUP = 'dbcluster-check'
const WITHIN_MS = 300_000
/** The address of this process on the machines' network. */
const OWN_ADDRESS = '10.0.0.254/24'

/**
 * Runs a program of Node.js where it may call {@link startMachines}: in namespaces of its own. Whatever it starts ends with it.
 * @returns its exit code
 */
export const runInside = (program, env) => {
  const namespaces = ['--net', '--mount', '--pid', '--fork', '--kill-child', '--mount-proc']
  const { status } = spawnSync('unshare', [...namespaces, process.execPath, ...program], { env, stdio: 'inherit' })
  run('find', [controlGroups(), '-depth', '-path', `*/${GROUP}*`, '-type', 'd', '-delete'])
  return status ?? 1
}

const controlGroups = () => run('findmnt', ['-t', 'cgroup2', '-n', '-o', 'TARGET']).trim()

/**
 * Boots one machine per address, each with its own systemd, disk (in memory) and network interface.
 * @returns the machines by their addresses
 */
export const startMachines = async (root, addresses) => {
  run('sh', [
    '-ec',
    `mount -t tmpfs none /run; mount -t tmpfs none /mnt; ip link set lo up
    ip link add br0 type bridge; ip addr add ${OWN_ADDRESS} dev br0; ip link set br0 up`,
  ])
  const login = join(homedir(), '.ssh')
  mkdirSync(login, { recursive: true, mode: 0o700 })
  run('mount', ['-t', 'tmpfs', 'none', login])
  cpSync(join(root, 'root/.ssh'), login, { recursive: true })
  const machines = addresses.map((address, at) => new Machine(root, `machine${at + 1}`, address))
  await Promise.all(machines.map((machine) => machine.boot()))
  return new Map(addresses.map((address, at) => [address, machines[at]]))
}

class Machine {
  #root
  #name
  #address
  #group
  #disks = 0
  #disk
  #exited

  constructor(root, name, address) {
    this.#root = root
    this.#name = name
    this.#address = address
    // A control group of its own: the machine's systemd finds there which processes belong to a service.
    this.#group = join(controlGroups(), `${GROUP}-${name}`)
    this.replaceDisk()
    run('sh', [
      '-ec',
      `ip netns add ${name}
      ip link add ${name} type veth peer name eth0 netns ${name}
      ip link set ${name} master br0
      ip -n ${name} link set lo up
      ip -n ${name} link set eth0 up
      ip -n ${name} addr add ${address}/24 dev eth0`,
    ])
  }

  /** Runs a shell script as root, up to the first command that fails. @returns its output, with that of errors */
  run(script) {
    const options = { input: script, stdio: 'pipe', timeoutMs: 900_000 }
    return run('ssh', [`root@${this.#address}`, 'bash -e -o pipefail -s 2>&1'], options)
  }

  /** Runs `ip` in the machine's network, such as for a rule that drops packets. */
  ip(...args) {
    run('ip', ['-n', this.#name, ...args])
  }

  async boot() {
    const name = this.#name
    run('ip', ['link', 'set', name, 'up'])
    const options = ['--register=no', '--keep-unit', `--machine=${name}`, `--network-namespace-path=/run/netns/${name}`]
    const enter = 'mkdir -p "$0" && echo $$ > "$0/cgroup.procs" && exec systemd-nspawn "$@"'
    const nspawn = ['--quiet', '--directory', this.#disk, ...options, '--console=pipe', '--boot']
    // Machines whose own systemd knows only the old hierarchy of control groups can start newer ones all the same.
    const env = { ...process.env, SYSTEMD_NSPAWN_UNIFIED_HIERARCHY: '1' }
    this.#exited = once(spawn('sh', ['-ec', enter, this.#group, ...nspawn], { env, stdio: 'ignore' }), 'exit')
    await until(`the boot of ${this.#address}`, () => attempt('ssh', [`root@${this.#address}`, 'true']).status === 0)
    // nspawn mounts a boot id of its own, which a service with a private /proc does not see. A real machine has only one.
    this.run('umount /proc/sys/kernel/random/boot_id')
  }

  /** As without power: the cable falls silent, and all processes end at once. The disk keeps what was written. */
  async kill() {
    run('ip', ['link', 'set', this.#name, 'down'])
    writeFileSync(join(this.#group, 'cgroup.kill'), '1')
    await this.#exited
    const remove = () => attempt('find', [this.#group, '-depth', '-type', 'd', '-delete']).status === 0
    await until(`the end of ${this.#address}`, remove)
  }

  /** Gives a machine that does not run a disk with nothing but the system. */
  replaceDisk() {
    this.#disks += 1
    const disk = `/mnt/${this.#name}-${this.#disks}`
    for (const folder of ['upper', 'work', 'root']) mkdirSync(join(disk, folder), { recursive: true })
    const layers = `lowerdir=${this.#root},upperdir=${disk}/upper,workdir=${disk}/work`
    this.#disk = join(disk, 'root')
    run('mount', ['-t', 'overlay', 'none', '-o', layers, this.#disk])
    writeFileSync(join(this.#disk, 'etc/hostname'), `${this.#name}\n`)
  }
}

/** Waits for a condition that no event announces. */
export const until = async (what, isReached) => {
  for (const deadline = Date.now() + WITHIN_MS; Date.now() < deadline; await pause(500)) if (await isReached()) return
  throw new Error(`${what}: not within ${WITHIN_MS} ms`)
}
