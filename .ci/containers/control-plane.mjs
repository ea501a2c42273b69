import { spawn } from 'node:child_process'
import { generateKeyPairSync, randomUUID } from 'node:crypto'
import { mkdirSync, openSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { attempt, run } from '../check-report.mjs'
import { until } from '../machines/start-machines.mjs'

export const kubectl = (args, input) => run('kubectl', args, { input, stdio: 'pipe' })

/** Creates objects. @param objects each with `kind` and `metadata` */
export const create = (...objects) =>
  kubectl(['create', '--filename=-'], objects.map((one) => JSON.stringify({ apiVersion: 'v1', ...one })).join('\n'))

/** Puts a pod on a machine, in place of a scheduler. */
export const bind = ({ metadata: { namespace, name } }, machine) => {
  const binding = { apiVersion: 'v1', kind: 'Binding', metadata: { name }, target: { kind: 'Node', name: machine } }
  kubectl(
    ['create', `--raw=/api/v1/namespaces/${namespace}/pods/${name}/binding`, '--filename=-'],
    JSON.stringify(binding),
  )
}

/**
 * Starts etcd, the API server of Kubernetes, and the controllers of pods and budgets, all on loopback. No scheduler or kubelet runs.
 * `kubectl` and `helm` find the server through the environment.
 * @returns the function that stops them
 */
export const startControlPlane = async (parent) => {
  const dir = join(parent, 'kubernetes')
  mkdirSync(dir)
  const [token, key, tokens, config] = [randomUUID(), ...['key.pem', 'tokens', 'config'].map((name) => join(dir, name))]
  const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 })
  writeFileSync(key, privateKey.export({ type: 'pkcs1', format: 'pem' }))
  writeFileSync(tokens, `${token},admin,admin,system:masters\n`)
  const cluster = { server: 'https://127.0.0.1:6443', 'certificate-authority': join(dir, 'apiserver.crt') }
  writeFileSync(
    config,
    JSON.stringify({
      'current-context': 'check',
      contexts: [{ name: 'check', context: { cluster: 'check', user: 'admin' } }],
      clusters: [{ name: 'check', cluster }],
      users: [{ name: 'admin', user: { token } }],
    }),
    { mode: 0o600 },
  )
  Object.assign(process.env, { KUBECONFIG: config, KUBECACHEDIR: join(dir, 'cache') })

  const children = []
  const start = (program, ...args) => {
    const log = join(dir, `${program}.log`)
    const child = spawn(program, args, { stdio: ['ignore', 'ignore', openSync(log, 'w')] })
    children.push({ child, log })
  }
  start('etcd', `--data-dir=${dir}/etcd`, '--unsafe-no-fsync')
  start(
    'kube-apiserver',
    '--etcd-servers=http://127.0.0.1:2379',
    '--bind-address=127.0.0.1',
    '--advertise-address=127.0.0.1',
    '--endpoint-reconciler-type=none',
    '--service-cluster-ip-range=10.96.0.0/24',
    '--feature-gates=PodTopologyLabelsAdmission=true',
    `--cert-dir=${dir}`,
    `--token-auth-file=${tokens}`,
    '--service-account-issuer=https://127.0.0.1:6443',
    `--service-account-key-file=${key}`,
    `--service-account-signing-key-file=${key}`,
  )
  await until('the API server', () => {
    const ended = children.find(({ child }) => child.exitCode !== null)
    if (ended !== undefined) throw new Error(readFileSync(ended.log, 'utf8').slice(-2_000))
    return attempt('kubectl', ['get', '--raw=/readyz']).status === 0
  })
  const controllers = '--controllers=statefulset,deployment,replicaset,serviceaccount,disruption'
  start('kube-controller-manager', `--kubeconfig=${config}`, controllers, '--leader-elect=false', '--secure-port=0')
  return () => {
    for (const { child } of children) child.kill('SIGKILL')
  }
}
