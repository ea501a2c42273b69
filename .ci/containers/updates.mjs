import { execFile } from 'node:child_process'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { join } from 'node:path'
import { json } from 'node:stream/consumers'
import { promisify } from 'node:util'
import { ROOT } from '../check-report.mjs'

const SCRIPT = join(ROOT, 'configs/helm/dbcluster/update-nodes.sh')
const APPS = { groupVersion: 'apps/v1', version: 'v1' }
const resources = (groupVersion, name, kind) => ({
  groupVersion,
  resources: [{ name, kind, namespaced: true, verbs: ['list'] }],
})
const DISCOVERY = {
  '/api': { versions: ['v1'] },
  '/apis': { groups: [{ name: 'apps', versions: [APPS], preferredVersion: APPS }] },
  '/api/v1': resources('v1', 'pods', 'Pod'),
  '/apis/apps/v1': resources('apps/v1', 'statefulsets', 'StatefulSet'),
}

/** Stands for an API server with the chart's budget. Pod 0 is broken. An evicted pod is up to date at once, and ready after the next poll. */
const createApi = (evicted) => {
  const pods = [2, 1, 0].map((at) => ({ name: `dbcluster-${at}`, uid: `old-${at}`, isReady: at > 0, isOld: true }))
  const count = (has) => pods.filter(has).length
  const answer = async (request, { pathname }) => {
    if (pathname === '/apis/apps/v1/namespaces/databases/statefulsets') {
      const [updatedReplicas, availableReplicas] = [count(({ isOld }) => !isOld), count(({ isReady }) => isReady)]
      for (const pod of pods) pod.isReady ||= !pod.isOld
      const status = {
        observedGeneration: 2,
        updateRevision: 'new',
        availableReplicas,
        ...(updatedReplicas && { updatedReplicas }),
      }
      const metadata = { name: 'dbcluster', namespace: 'databases', generation: 2 }
      return { kind: 'StatefulSetList', apiVersion: 'apps/v1', items: [{ metadata, spec: { replicas: 3 }, status }] }
    }
    if (pathname === '/api/v1/namespaces/databases/pods') {
      const items = pods.filter(({ isOld }) => isOld).map(({ name, uid }) => ({ metadata: { name, uid } }))
      return { kind: 'PodList', apiVersion: 'v1', items }
    }
    const pod = pods.find(({ name }) => pathname === `/api/v1/namespaces/databases/pods/${name}/eviction`)
    if (pod === undefined) return DISCOVERY[pathname] ?? { status: 'Failure', reason: 'NotFound', code: 404 }
    if ((await json(request)).deleteOptions.preconditions.uid !== pod.uid)
      return { status: 'Failure', reason: 'Invalid', code: 422 }
    if (count((other) => other !== pod && other.isReady) < 2)
      return { status: 'Failure', reason: 'TooManyRequests', code: 429 }
    Object.assign(pod, { isOld: false, isReady: false })
    evicted.push(pod.name)
    return { status: 'Success', code: 201 }
  }
  return createServer(async (request, response) => {
    const body = await answer(request, new URL(request.url, 'http://api'))
    const kind = body.code === undefined ? {} : { kind: 'Status', apiVersion: 'v1', message: 'of the stand-in' }
    response
      .writeHead(body.code ?? 200, { 'content-type': 'application/json' })
      .end(JSON.stringify({ ...kind, ...body }))
  })
}

/** Runs update-nodes.sh and the real kubectl against that stand-in. @returns the faults */
export const updateFaults = async (dir) => {
  const evicted = []
  const server = createApi(evicted).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const config = join(dir, 'stand-in.json')
  const cluster = { server: `http://127.0.0.1:${server.address().port}` }
  const contexts = [{ name: 'check', context: { cluster: 'check', namespace: 'databases' } }]
  writeFileSync(
    config,
    JSON.stringify({ 'current-context': 'check', contexts, clusters: [{ name: 'check', cluster }] }),
  )
  const env = { PATH: process.env.PATH, KUBECONFIG: config, KUBECACHEDIR: join(dir, 'stand-in-cache') }
  const { stdout } = await promisify(execFile)('sh', [SCRIPT, 'dbcluster'], { env, timeout: 60_000 }).finally(() =>
    server.close(),
  )
  const isRight = String(evicted) === 'dbcluster-0,dbcluster-2,dbcluster-1' && stdout.includes('All 3 nodes')
  return isRight ? [] : [`it evicted ${evicted}, and printed:\n${stdout}`]
}
