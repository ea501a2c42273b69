import { spawn, spawnSync } from 'node:child_process'
import { cpSync, mkdirSync } from 'node:fs'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { attempt, run } from '../check-report.mjs'

/** Begins the names of the machines' control groups. */
const GROUP = 'dbcluster-check'
const BOOTED_WITHIN_MS = 180_000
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
 * @returns runs a shell script on one machine, up to the first command that fails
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
  for (const [at, address] of addresses.entries()) boot(root, `machine${at + 1}`, address)
  await Promise.all(addresses.map(untilBooted))
  // nspawn mounts a boot id of its own, which a service with a private /proc does not see. A real machine has only one.
  for (const address of addresses) run('ssh', [`root@${address}`, 'umount /proc/sys/kernel/random/boot_id'])
  return (address, script) =>
    run('ssh', [`root@${address}`, 'bash -e -o pipefail -s'], { input: script, stdio: 'pipe' })
}

const boot = (root, name, address) => {
  const disk = `/mnt/${name}`
  for (const folder of ['upper', 'work', 'root']) mkdirSync(join(disk, folder), { recursive: true })
  run('sh', [
    '-ec',
    `
    mount -t overlay none -o lowerdir=${root},upperdir=${disk}/upper,workdir=${disk}/work ${disk}/root
    ip netns add ${name}
    ip link add ${name} type veth peer name eth0 netns ${name}
    ip link set ${name} master br0 up
    ip -n ${name} link set lo up
    ip -n ${name} link set eth0 up
    ip -n ${name} addr add ${address}/24 dev eth0`,
  ])
  const options = ['--register=no', '--keep-unit', `--machine=${name}`, `--network-namespace-path=/run/netns/${name}`]
  // In a control group of its own: the machine's systemd finds there which processes belong to a service.
  const enter = 'mkdir -p "$0" && echo $$ > "$0/cgroup.procs" && exec systemd-nspawn "$@"'
  const nspawn = ['--quiet', '--directory', `${disk}/root`, ...options, '--console=pipe', '--boot']
  spawn('sh', ['-ec', enter, join(controlGroups(), `${GROUP}-${name}`), ...nspawn], {
    // Machines whose own systemd knows only the old hierarchy of control groups can start newer ones all the same.
    env: { ...process.env, SYSTEMD_NSPAWN_UNIFIED_HIERARCHY: '1' },
    stdio: 'ignore',
  })
}

const untilBooted = async (address) => {
  for (const deadline = Date.now() + BOOTED_WITHIN_MS; Date.now() < deadline; ) {
    if (attempt('ssh', [`root@${address}`, 'true']).status === 0) return
    await new Promise((resolve) => setTimeout(resolve, 500))
  }
  throw new Error(`${address} did not boot within ${BOOTED_WITHIN_MS} ms`)
}
