import { spawn } from 'node:child_process'
import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { attempt, run } from '../check-report.mjs'
import { until } from '../machines/start-machines.mjs'

const SOCKET = '/run/podman.sock'

export const podman = (...args) => run('podman', args, { stdio: 'pipe', timeoutMs: 600_000 }).trim()

/**
 * Starts a podman that knows no image, never pulls, and keeps its state in `dir`. The process must be in namespaces of its own.
 * Later commands find this podman through the environment.
 */
export const startEngine = async (dir) => {
  const write = (name, text) => {
    writeFileSync(join(dir, name), text)
    return join(dir, name)
  }
  // /etc/resolv.conf may be a link into /run, so the overlay replaces the link itself.
  run('sh', [
    '-ec',
    `ip link set lo up; mkdir -p ${dir}/etc ${dir}/etc-work /var/lib/containers
    mount -t overlay none -o lowerdir=/etc,upperdir=${dir}/etc,workdir=${dir}/etc-work /etc
    rm -f /etc/resolv.conf; echo nameserver 127.0.0.1 >/etc/resolv.conf
    for folder in /run /dev/shm /var/lib/containers; do mount -t tmpfs none $folder; done`,
  ])
  process.env.DOCKER_HOST = `unix://${SOCKET}`
  process.env.DOCKER_CONFIG = dir
  write('config.json', '{}')
  process.env.CONTAINERS_STORAGE_CONF = write(
    'storage.conf',
    `[storage]\ndriver="overlay"\ngraphroot="${dir}/storage"\nrunroot="/run/storage"\n`,
  )
  // crun refuses machines that have both versions of control groups.
  process.env.CONTAINERS_CONF = write(
    'containers.conf',
    `[containers]\ndefault_ulimits=[]\nlog_driver="k8s-file"\nhttp_proxy=false
[network]\nnetwork_backend="netavark"
[engine]\nruntime="runc"\ncgroup_manager="cgroupfs"\nevents_logger="file"\npull_policy="never"\n`,
  )
  podman('info')
  spawn('podman', ['system', 'service', '--time', '0', process.env.DOCKER_HOST], { stdio: 'ignore' }).unref()
  await until('the socket of podman', () => existsSync(SOCKET))
}

/** The address of a container that runs. */
export const addressOf = (container) => {
  const [network] = Object.values(JSON.parse(podman('inspect', container))[0].NetworkSettings.Networks)
  return network.IPAddress || network.GlobalIPv6Address
}

export const allContainers = () => podman('ps', '--all', '--format', '{{.Names}}').split('\n').filter(Boolean)

export const logOf = (container) => attempt('sh', ['-c', 'podman logs "$0" 2>&1', container]).stdout

export const removeAll = () => {
  podman('rm', '--all', '--force', '--time', '0')
  podman('volume', 'rm', '--all')
  podman('network', 'prune', '--force')
}

/** Removes the empty control groups that podman leaves after `use`, unless the machine had them before. */
export const withControlGroups = (use) => {
  const find = (...action) =>
    attempt('find', ['/sys/fs/cgroup', '-depth', '-type', 'd', '-path', '*/libpod_parent*', ...action])
  const hadThem = find().stdout !== ''
  try {
    return use()
  } finally {
    if (!hadThem) find('-delete')
  }
}
