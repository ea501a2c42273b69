import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { chmodSync, chownSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import http from 'node:http'
import https from 'node:https'
import { isIPv6 } from 'node:net'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { attempt } from '../check-report.mjs'
import { until } from '../machines/start-machines.mjs'
import { addressOf, podman } from './engine.mjs'

const NETWORKS = {
  IPv4: { subnet: '10.90.0.0/24', option: '--ip', gateway: '10.90.0.250' },
  IPv6: { subnet: 'fd00:90::/64', option: '--ip6', gateway: 'fd00:90::fff0' },
}

/** It has `ReadWriteMany`, so Kubernetes usually does not give it to `fsGroup`. */
const SHARED_CLAIM = 'backups'

const urlOf = (address, port) => `http://${isIPv6(address) ? `[${address}]` : address}:${port}`

/** A deployment that runs the pods of an installed chart with podman, in place of a kubelet. `play.mjs` describes the members. */
export class Pods {
  #installed
  #network
  #addresses = new Map()

  /** @param installed the result of `installChart` */
  constructor(installed, ipFamily) {
    this.#installed = installed
    this.#network = NETWORKS[ipFamily]
    const names = installed.pods.map(({ metadata }) => metadata.name)
    this.gateway = names.find((name) => name.includes('gateway'))
    this.nodes = names.filter((name) => name !== this.gateway).sort()
    this.url = urlOf(this.#network.gateway, 8080)
    podman('network', 'create', `--subnet=${this.#network.subnet}`, 'pods')
  }

  containerOf(name) {
    return name
  }

  volumeOf(name) {
    return `data-${name}`
  }

  /** @param options further ones for podman */
  start(names, options = []) {
    for (const name of names) {
      const pod = this.#pod(name)
      const [container] = pod.spec.containers
      const env = this.#variables(pod)
      for (const init of pod.spec.initContainers ?? []) this.#initialize(pod, init)
      podman(
        'run',
        '--detach',
        `--name=${name}`,
        `--hostname=${name}`,
        '--network=pods',
        // A kubelet ignores the image's HEALTHCHECK.
        '--no-healthcheck',
        ...options,
        ...(name === this.gateway ? [`${this.#network.option}=${this.#network.gateway}`] : this.#aliases(pod)),
        ...securityOptions({ ...pod.spec.securityContext, ...container.securityContext }),
        ...container.volumeMounts.map((mount) => this.#mount(pod, mount)),
        ...Object.entries(env).map(([key, value]) => `--env=${key}=${value}`),
        ...(container.command === undefined ? [] : [`--entrypoint=${JSON.stringify(container.command)}`]),
        container.image,
        ...container.args,
      )
      this.#addresses.set(name, addressOf(name))
    }
  }

  /** Whether all probes of the pod pass. */
  async isReady(name) {
    const [{ startupProbe, livenessProbe, readinessProbe }] = this.#pod(name).spec.containers
    for (const { httpGet, timeoutSeconds } of [startupProbe, livenessProbe, readinessProbe].filter(Boolean))
      if ((await this.get(name, httpGet, timeoutSeconds)).status !== 200) return false
    return true
  }

  /** Requests a path at a named port of a pod. With HTTPS, the pod must have the certificate of its secret. */
  async get(name, { port, path, scheme = 'HTTP' }, timeoutSeconds = 10) {
    const { containerPort } = this.#pod(name).spec.containers[0].ports.find((one) => one.name === port)
    const signal = AbortSignal.timeout(timeoutSeconds * 1_000)
    const options = { host: this.#addresses.get(name), port: containerPort, path, signal, agent: false }
    const trust = { ca: this.#secret('certificate')['tls.crt'], servername: 'dbcluster' }
    const request = scheme === 'HTTPS' ? https.get({ ...options, ...trust }) : http.get(options)
    return once(request, 'response')
      .then(async ([response]) => ({ status: response.statusCode, body: await text(response) }))
      .catch((error) => ({ body: error.message }))
  }

  /** @returns the faults of pods that must serve HTTPS, and nothing else, to applications */
  async tlsFaults(names) {
    const faults = []
    for (const name of names)
      for (const scheme of ['HTTPS', 'HTTP']) {
        const { status, body } = await this.get(name, { port: 'https', path: '/readyz', scheme })
        if ((status === 200) !== (scheme === 'HTTPS')) faults.push(`${name} with ${scheme}: ${status} ${body}`)
      }
    return faults
  }

  /** Restarts a pod whose resolver still has its old address, and then lets the resolver forget that. @returns the faults */
  async restartWithOldName(name) {
    const old = this.#addresses.get(name)
    const host = this.#variables(this.#pod(name)).DBCLUSTER_NODE__ADVERTISE_ADDRESS
    this.stop(name)
    podman('rm', name)
    this.start([name], [`--add-host=${host}:${old}`])
    const readiness = () => this.get(name, { port: 'metrics', path: '/readyz' })
    let response
    await until('a reason that names the old address', async () => {
      response = await readiness()
      return response.status === 200 || response.body.includes(`leads to ${old}`)
    })
    const hosts = podman('inspect', '--format={{.HostsPath}}', name)
    writeFileSync(hosts, readFileSync(hosts, 'utf8').replace(host, 'forgotten'))
    await until(`the readiness of ${name}`, () => this.isReady(name))
    return response.status === 200 ? [`${name} was ready while its name led to ${old}`] : []
  }

  stop(name) {
    const { containers, terminationGracePeriodSeconds } = this.#pod(name).spec
    podman('exec', name, ...containers[0].lifecycle.preStop.exec.command)
    podman('stop', `--time=${terminationGracePeriodSeconds}`, name)
  }

  /** Runs the check of the shared claim. It must refuse a new claim, until an operator gives that to the pod's user. */
  #initialize(pod, { securityContext, volumeMounts, image, args }) {
    const context = { ...pod.spec.securityContext, ...securityContext }
    const mounts = volumeMounts.map((mount) => this.#mount(pod, mount))
    const command = ['run', '--rm', '--network=none', ...securityOptions(context), ...mounts, image, ...args]
    const folder = podman('volume', 'inspect', '--format={{.Mountpoint}}', SHARED_CLAIM)
    if (statSync(folder).uid === 0) {
      const { status, stderr } = attempt('podman', command)
      if (status === 0 || !stderr.includes('chown 1000:1000'))
        throw new Error(`a claim of root was not refused: ${stderr}`)
      chownSync(folder, context.runAsUser, context.runAsGroup)
    }
    podman(...command)
  }

  #pod(name) {
    return this.#installed.pods.find(({ metadata }) => metadata.name === name)
  }

  #secret(name) {
    const { data } = this.#installed.secrets.find(({ metadata }) => metadata.name === name)
    return Object.fromEntries(Object.entries(data).map(([key, value]) => [key, atob(value)]))
  }

  /** A pod that is not ready has a name only if its headless service publishes it. */
  #aliases({ metadata, spec }) {
    const service = this.#installed.services.find((one) => one.metadata.name === spec.subdomain).spec
    const isSelected = Object.entries(service.selector).every(([key, value]) => metadata.labels[key] === value)
    if (service.clusterIP !== 'None' || !service.publishNotReadyAddresses || !isSelected) return []
    return [`--network-alias=${spec.hostname}.${spec.subdomain}.${metadata.namespace}.svc.cluster.local`]
  }

  #variables({ metadata, spec }) {
    const env = {}
    for (const { name, value, valueFrom: { secretKeyRef, fieldRef } = {} } of spec.containers[0].env)
      if (secretKeyRef !== undefined) env[name] = this.#secret(secretKeyRef.name)[secretKeyRef.key]
      else if (fieldRef?.fieldPath === 'metadata.name') env[name] = metadata.name
      else if (fieldRef !== undefined) env[name] = metadata.labels[/\['(.+)'\]/.exec(fieldRef.fieldPath)[1]] ?? ''
      else env[name] = value.replaceAll(/\$\((\w+)\)/g, (reference, key) => env[key] ?? reference)
    return env
  }

  /** As in Kubernetes, a volume belongs to root and to the pod's `fsGroup`. A new disk has a folder that only root can read. */
  #mount({ spec }, { name, mountPath, readOnly }) {
    const { secret, persistentVolumeClaim } = spec.volumes.find((volume) => volume.name === name)
    const volume = secret?.secretName ?? persistentVolumeClaim?.claimName ?? randomUUID()
    if (!podman('volume', 'ls', '--quiet').split('\n').includes(volume)) podman('volume', 'create', volume)
    const folder = podman('volume', 'inspect', '--format={{.Mountpoint}}', volume)
    const { fsGroup } = spec.securityContext
    if (volume !== SHARED_CLAIM && statSync(folder).gid !== fsGroup) {
      chownSync(folder, 0, fsGroup)
      chmodSync(folder, 0o2775)
      if (persistentVolumeClaim !== undefined) mkdirSync(join(folder, 'lost+found'), { mode: 0o700 })
      if (secret !== undefined)
        for (const [file, text] of Object.entries(this.#secret(volume)))
          writeFileSync(join(folder, file), text, { mode: secret.defaultMode })
    }
    // By its path, so that podman does not change the owner.
    return `--volume=${folder}:${mountPath}:${readOnly ? 'ro' : 'rw'}`
  }
}

/** podman's own seccomp profile stands for `RuntimeDefault`. */
const securityOptions = (context) => [
  `--user=${context.runAsUser}:${context.runAsGroup}`,
  `--group-add=${context.fsGroup}`,
  ...context.capabilities.drop.map((name) => `--cap-drop=${name}`),
  ...(context.allowPrivilegeEscalation ? [] : ['--security-opt=no-new-privileges']),
  ...(context.readOnlyRootFilesystem ? ['--read-only', '--read-only-tmpfs=false'] : []),
]
