import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { attempt, ROOT, run } from '../check-report.mjs'
import { until } from '../machines/start-machines.mjs'
import { makeSecrets } from './compose.mjs'
import { bind, create, kubectl } from './control-plane.mjs'
import { podman } from './engine.mjs'

export const CHART = join(ROOT, 'configs/helm/dbcluster')
const ZONE = 'topology.kubernetes.io/zone'
const NEW_BACKUP_KEY = 'dbcluster backup new-key /tmp/key >&2 && cat /tmp/key'
const NEEDED = ['image.repository=dbcluster', 'image.tag=latest', 'existingSecret=dbcluster']
/** Each optional part, except those of {@link INSTALLED}. */
const OTHER_PARTS = [
  'backup.s3.bucket=backups',
  'backup.s3.existingSecret=bucket',
  'metrics.podMonitor.enabled=true',
  'zones.required=true',
  'storage.className=fast',
  'service.type=LoadBalancer',
  'service.plainHttp=true',
  'image.pullSecrets[0].name=registry',
  'env[0].name=NODE_OPTIONS',
  'env[0].value=--max-old-space-size=4096',
]
const INSTALLED = [
  'gateway.enabled=true',
  'gateway.replicas=1',
  'backup.existingClaim=backups',
  'backup.encryptionSecret=backup-key',
  'settings.database\\.max_databases=20000',
]
/** A service for callers outside the cluster. {@link installChart} creates the secret. */
export const WITH_TLS = ['service.type=LoadBalancer', 'service.tlsSecret=certificate']
/** Values that the chart refuses, and a part of its message. */
const REFUSED = [
  ['existingSecret=', 'dbcluster keys secret'],
  ['image.tag=', 'set image.repository and image.tag'],
  ['replicas=2', 'replicas'],
  ['replica=5', 'replica'],
  ['settings.database.max_databases=5', 'settings'],
  ['settings.discovery\\.founders=a', 'the chart sets discovery.founders itself'],
  ['backup.s3.bucket=backups', 'needs an access key'],
  ['backup.s3.bucket=backups,backup.existingClaim=backups', 'choose one store'],
  ['backup.encryptionSecret=key', 'needs a store'],
  ['service.type=LoadBalancer', 'set service.tlsSecret'],
  ['service.type=NodePort', 'set service.tlsSecret'],
]

/** The arguments of helm for a chart. */
export const withValues = (values, chart = CHART) => [chart, ...[...NEEDED, ...values].map((value) => `--set=${value}`)]

/** What keeps a majority and the backups safe: values, and what the manifests must and must not have with them. */
const PROMISES = [
  [[], /updateStrategy:\s+type: OnDelete/, /type: RollingUpdate/],
  [['updateStrategy=RollingUpdate'], /type: RollingUpdate/, /rollingUpdate: null/],
  [[], /podAntiAffinity:\s+requiredDuringScheduling/, /minDomains|initContainers/],
  [['machines.required=false'], /podAntiAffinity:\s+preferredDuringScheduling/, /requiredDuringScheduling/],
  [['zones.required=true'], /DoNotSchedule\s+minDomains: 3/, /ScheduleAnyway/],
  [WITH_TLS, /targetPort: https.*name: https, containerPort: 8080/s, /(name|targetPort): http\b/],
  [[], /readinessProbe:.*initialDelaySeconds: 35/s, /initContainers/],
  [
    ['backup.existingClaim=backups'],
    /initContainers:.*test -w \/mnt\/backups/s,
    /initContainers:.*lifecycle:.* containers:/s,
  ],
]

const brokenPromises = () =>
  PROMISES.flatMap(([values, wanted, unwanted]) => {
    const manifests = run('helm', ['template', 'dbcluster', ...withValues(values)])
    return wanted.test(manifests) && !unwanted.test(manifests)
      ? []
      : [`[${values}] must give ${wanted}, and not ${unwanted}`]
  })

/** @returns the faults that show without a server */
export const lintFaults = () => {
  run('helm', ['lint', CHART])
  for (const values of [[], OTHER_PARTS, INSTALLED, WITH_TLS]) run('helm', ['lint', '--strict', ...withValues(values)])
  const accepted = REFUSED.flatMap(([value, expected]) => {
    const { status, stderr } = attempt('helm', ['template', 'dbcluster', ...withValues([value])])
    return status !== 0 && stderr.includes(expected) ? [] : [`${value} is not refused with "${expected}": ${stderr}`]
  })
  return [...accepted, ...brokenPromises()]
}

/** The namespace refuses pods that break the standard `restricted`, and warns of such templates. */
export const createNamespace = (name) => {
  const labels = Object.fromEntries(
    ['enforce', 'warn'].map((mode) => [`pod-security.kubernetes.io/${mode}`, 'restricted']),
  )
  create({ kind: 'Namespace', metadata: { name, labels } })
}

/** Fails if the server refuses a manifest or one of its fields, or warns of one. */
export const checkManifests = () => {
  createNamespace('manifests')
  // Stands for the definition of the Prometheus Operator, and accepts any fields.
  const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } }
  create({
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: 'podmonitors.monitoring.coreos.com' },
    spec: {
      group: 'monitoring.coreos.com',
      scope: 'Namespaced',
      names: { kind: 'PodMonitor', plural: 'podmonitors' },
      versions: [{ name: 'v1', served: true, storage: true, schema }],
    },
  })
  kubectl(['wait', '--for=condition=Established', 'crd', '--all'])
  for (const values of [[], OTHER_PARTS, INSTALLED, WITH_TLS]) {
    const manifests = run('helm', ['template', 'other', ...withValues(values)])
    const strictly = ['--dry-run=server', '--validate=strict', '--warnings-as-errors']
    kubectl(['apply', '--namespace=manifests', ...strictly, '--filename=-'], manifests)
  }
}

/**
 * Installs the chart, grows it to five nodes, and binds each pod to a machine.
 * @param zones those of the machines. Without any, the machines have no zone
 * @param more further values
 * @returns the pods and secrets, as the server has them
 */
export const installChart = async (zones, more = []) => {
  const namespace = 'databases'
  const there = `--namespace=${namespace}`
  const get = (kind) => JSON.parse(kubectl(['get', there, kind, '--output=json'])).items
  const machines =
    zones.length === 0 ? [{ name: 'machine' }] : zones.map((name) => ({ name, labels: { [ZONE]: name } }))
  create(...machines.map((metadata) => ({ kind: 'Node', metadata })))
  createNamespace(namespace)
  writeFileSync('/run/secrets.env', `${makeSecrets()}\n`)
  kubectl(['create', 'secret', 'generic', 'dbcluster', there, '--from-env-file=/run/secrets.env'])
  const key = podman('run', '--rm', '--network=none', 'dbcluster', 'sh', '-c', NEW_BACKUP_KEY)
  create({ kind: 'Secret', metadata: { namespace, name: 'backup-key' }, stringData: { 'backup.key': `${key}\n` } })
  const names = ['-subj', '/CN=dbcluster', '-addext', 'subjectAltName=DNS:dbcluster']
  const files = ['-out', '/run/tls.crt', '-keyout', '/run/tls.key']
  run('openssl', ['req', '-x509', '-newkey', 'rsa:2048', '-noenc', ...names, ...files])
  kubectl(['create', 'secret', 'tls', 'certificate', there, '--cert=/run/tls.crt', '--key=/run/tls.key'])

  run('helm', ['install', 'dbcluster', there, ...withValues([...INSTALLED, ...more])])
  const template = () => JSON.stringify(get('statefulsets')[0].spec.template)
  const before = template()
  run('helm', ['upgrade', 'dbcluster', there, ...withValues([...INSTALLED, ...more, 'replicas=5'])])
  if (template() !== before) throw new Error('scaling has changed the template of the pods')
  // No pod is ever ready here, so all five exist only if they start in parallel.
  await until('five nodes and a gateway', () => get('pods').length === 6)
  for (const [at, pod] of get('pods').entries()) bind(pod, machines[at % machines.length].name)
  return { pods: get('pods'), secrets: get('secrets'), services: get('services') }
}
