/** Runs update-nodes.sh against a real API server and its controllers. No container runs: this file reports the pods in place of a kubelet. */
import { spawn } from 'node:child_process'
import { join } from 'node:path'
import { run } from '../check-report.mjs'
import { until } from '../machines/start-machines.mjs'
import { CHART, createNamespace, withValues } from './chart.mjs'
import { bind, create, kubectl } from './control-plane.mjs'

/** The last release whose chart let Kubernetes replace the pods. */
const RELEASE = '715a42cc'
const NAMESPACE = 'updates'
const THERE = `--namespace=${NAMESPACE}`
/** A pod is ready after this many rounds of the kubelet. The script polls several times meanwhile. */
const START_ROUNDS = 8
/** Rounds in which a script that must wait replaces no further pod. */
const WAITING_ROUNDS = 20

const tagOf = ({ spec }) => spec.containers[0].image.split(':')[1]
const isReady = ({ metadata, status }) =>
  metadata.deletionTimestamp === undefined &&
  status.conditions?.some(({ type, status }) => type === 'Ready' && status === 'True') === true

/** Starts and ends pods. Only it makes a pod ready, so it sees each moment at which fewest are. */
class Kubelet {
  /** Whether a pod cannot be ready. */
  isBroken = () => false
  pods = []
  /** The names of the pods that it has ended, and the fewest that were ready, since {@link forget}. */
  ended = []
  fewest = 0
  #rounds = new Map()

  forget() {
    Object.assign(this, { ended: [], fewest: Number.POSITIVE_INFINITY })
  }

  /** @returns how many pods were ready */
  round() {
    this.pods = JSON.parse(kubectl(['get', 'pods', THERE, '--output=json'])).items
    const ready = this.pods.filter(isReady).length
    this.fewest = Math.min(this.fewest, ready)
    for (const pod of this.pods) this.#report(pod)
    return ready
  }

  #report(pod) {
    const { name, uid, deletionTimestamp } = pod.metadata
    const rounds = (this.#rounds.get(uid) ?? 0) + 1
    this.#rounds.set(uid, rounds)
    if (deletionTimestamp !== undefined) {
      this.ended.push(name)
      return kubectl(['delete', 'pod', name, THERE, '--force', '--wait=false'])
    }
    if (pod.spec.nodeName === undefined) bind(pod, 'machine')
    const shouldBeReady = rounds > START_ROUNDS && !this.isBroken(pod)
    if (pod.status.phase === 'Running' && isReady(pod) === shouldBeReady) return
    const status = { phase: 'Running', conditions: [{ type: 'Ready', status: shouldBeReady ? 'True' : 'False' }] }
    kubectl(['patch', 'pod', name, THERE, '--subresource=status', `--patch=${JSON.stringify({ status })}`])
  }
}

/** Waits until so many pods are ready, and the budget counts the same. */
const settle = async (kubelet, ready) => {
  const counted = () => kubectl(['get', 'pdb/dbcluster', THERE, '--output=jsonpath={.status.currentHealthy}'])
  await until(`${ready} ready pods`, () => kubelet.round() === ready && counted() === String(ready))
  kubelet.forget()
}

/**
 * Upgrades the release to the image `tag`, and runs the script.
 * @param expected `ended`: the numbers of the replaced pods, in their order. `waits`: the script must not end
 * @returns the faults
 */
const update = async (kubelet, { tag, values = [] }, { ended, fewest = 2, waits = false }) => {
  run('helm', ['upgrade', 'dbcluster', THERE, ...withValues([`image.tag=${tag}`, ...values])])
  const script = spawn('sh', [join(CHART, 'update-nodes.sh'), 'dbcluster', NAMESPACE])
  let [printed, waited] = ['', 0]
  for (const stream of [script.stdout, script.stderr]) stream.on('data', (text) => (printed += text))
  await until('the update', () => {
    kubelet.round()
    if (waits && kubelet.ended.length >= ended.length && printed.includes('nodes are ready')) waited += 1
    return script.exitCode !== null || waited > WAITING_ROUNDS
  }).finally(() => script.kill())
  const isDone = () => kubelet.round() === kubelet.pods.length && kubelet.pods.every((pod) => tagOf(pod) === tag)
  const wrong = {
    [`it replaced ${kubelet.ended}`]: String(kubelet.ended) !== String(ended.map((at) => `dbcluster-${at}`)),
    [`at times ${kubelet.fewest} pods were ready`]: kubelet.fewest !== fewest,
    [`its exit code is ${script.exitCode}`]: script.exitCode !== (waits ? null : 0),
    'it ended before all pods were new and ready': !waits && !isDone(),
  }
  return Object.keys(wrong).flatMap((fault) => (wrong[fault] ? [`${fault}, and printed:\n${printed}`] : []))
}

/** Each step begins with the pods that the last one has left. */
export const checkUpdates = async (step, dir) => {
  const kubelet = new Kubelet()
  await step(`the chart of ${RELEASE} is upgraded as the changelog says, one pod at a time`, async () => {
    run('sh', ['-ec', 'git archive "$0" configs/helm | tar -x -C "$1"', RELEASE, dir])
    create({ kind: 'Node', metadata: { name: 'machine' } })
    createNamespace(NAMESPACE)
    run('helm', ['install', 'dbcluster', THERE, ...withValues([], join(dir, 'configs/helm/dbcluster'))])
    await settle(kubelet, 3)
    const patch = { spec: { updateStrategy: { type: 'OnDelete', rollingUpdate: null } } }
    kubectl(['patch', 'statefulset', 'dbcluster', THERE, `--patch=${JSON.stringify(patch)}`])
    return update(kubelet, { tag: 'first' }, { ended: [0, 1, 2] })
  })
  await step('update-nodes.sh replaces a broken pod before a ready one', async () => {
    kubelet.isBroken = (pod) => pod.metadata.name === 'dbcluster-1' && tagOf(pod) === 'first'
    await settle(kubelet, 2)
    return update(kubelet, { tag: 'second' }, { ended: [1, 0, 2] })
  })
  await step('an image that does not start takes only one pod down', async () => {
    kubelet.isBroken = (pod) => tagOf(pod) === 'broken'
    await settle(kubelet, 3)
    return update(kubelet, { tag: 'broken' }, { ended: [0], waits: true })
  })
  await step('the way back replaces only that pod', async () => {
    await settle(kubelet, 2)
    return update(kubelet, { tag: 'second' }, { ended: [0] })
  })
  await step('of five nodes with two down, the script replaces no ready one', async () => {
    kubelet.isBroken = ({ metadata }) => ['dbcluster-3', 'dbcluster-4'].includes(metadata.name)
    run('helm', ['upgrade', 'dbcluster', THERE, ...withValues(['image.tag=second', 'replicas=5'])])
    await until('five running pods', () => {
      kubelet.round()
      return kubelet.pods.filter(({ status }) => status.phase === 'Running').length === 5
    })
    await settle(kubelet, 3)
    return update(kubelet, { tag: 'third', values: ['replicas=5'] }, { ended: [], fewest: 3, waits: true })
  })
}
