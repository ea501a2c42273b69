/** A node and a gateway load a renewed certificate while they run, and SIGHUP ends none of their processes. */
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { connect } from 'node:tls'
import {
  eventually,
  findPortRanges,
  isAlive,
  type ProcessRef,
  processesBelow,
  signalProcess,
  startTestCluster,
  type TestCluster,
  TestGateway,
} from '@dbcluster/testkit'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { writeCertificate } from '../support/certificate.js'
import { nodeAt } from '../support/placement.js'

const directory = mkdtempSync(join(tmpdir(), 'dbcluster-certificates-'))
const [certFile, keyFile] = [join(directory, 'cert.pem'), join(directory, 'key.pem')]
let cluster: TestCluster
let gateway: TestGateway

beforeAll(async () => {
  const ca = writeCertificate(certFile, keyFile).toString()
  const tlsIn = (section: string): readonly string[] => [
    `${section}.tls_cert_file=${certFile}`,
    `${section}.tls_key_file=${keyFile}`,
  ]
  const sets = ['database.replication_factor=1', 'http.listen=127.0.0.1:0', 'http.processes=2', ...tlsIn('http')]
  cluster = await startTestCluster({ nodes: 1, gateway: false, sets })
  const { dataDir, multiaddrs } = nodeAt(cluster, 0)
  gateway = new TestGateway({
    directory: cluster.directory,
    port: (await findPortRanges(1, 1))[0]?.start ?? 0,
    bootstrapPeers: multiaddrs,
    networkKeyFile: join(dataDir, 'keys/network.key'),
    sets: tlsIn('gateway'),
    authority: { ca, servername: '' },
  })
  await gateway.start()
})
afterAll(async () => {
  await cluster?.stop()
  rmSync(directory, { recursive: true })
})

/** The serial numbers that new connections get. The serving processes of a node take turns. */
const servedSerials = async (): Promise<readonly string[]> => {
  const serials = new Set<string>()
  for (const url of [gateway.url, ...Array.from({ length: 6 }, () => nodeAt(cluster, 0).url)]) {
    const socket = connect({ host: '127.0.0.1', port: Number(new URL(url).port), rejectUnauthorized: false })
    await once(socket, 'secureConnect')
    serials.add(socket.getPeerCertificate().serialNumber)
    socket.destroy()
  }
  return [...serials]
}

/** SIGHUP is the lowest bit of the mask: proc_pid_status(5). */
const catchesHangUp = ({ pid }: ProcessRef): boolean =>
  /^SigCgt:\s*\w*[13579bdf]$/m.test(readFileSync(`/proc/${pid}/status`, 'utf8'))

const untilBothLog = (text: string, times = 1): Promise<unknown> =>
  eventually(`both log ${text}`, () =>
    [gateway, nodeAt(cluster, 0)].every(({ output }) => output.split(text).length > times),
  )

test('every process serves a renewed certificate', async () => {
  const { serialNumber } = writeCertificate(certFile, keyFile)
  await untilBothLog(serialNumber)
  expect(await servedSerials()).toEqual([serialNumber])
})

test('SIGHUP to all processes loads the certificate again, and ends none', async () => {
  const db = await cluster.client().database('users')
  await db.transaction(async (transaction) => {
    await transaction.execute('CREATE TABLE rows (n)')
    await transaction.execute('SELECT count(*) FROM rows')
  })
  const node = nodeAt(cluster, 0)
  // An rqlited has a session of its own, so no signal to the node's process group reaches it.
  const children = processesBelow(node.pid).filter((child) => !node.rqliteds().some(({ pid }) => pid === child.pid))
  await eventually('all children have started', () => children.every(catchesHangUp))
  for (const child of children) signalProcess(child, 'SIGHUP')
  for (const { pid } of [node, gateway]) process.kill(pid, 'SIGHUP')
  await untilBothLog('Loaded the TLS certificate', 2)
  await db.execute('INSERT INTO rows VALUES (1)')
  expect(children.length).toBeGreaterThanOrEqual(4)
  expect([node.running, gateway.running, children.filter((child) => !isAlive(child))]).toEqual([true, true, []])
})

test('after a bad renewal the old certificate stays, also in a serving process that is replaced', async () => {
  const before = await servedSerials()
  writeFileSync(certFile, '')
  await untilBothLog('the certificate is not in PEM format')
  for (const child of processesBelow(nodeAt(cluster, 0).pid))
    if (readFileSync(`/proc/${child.pid}/cmdline`, 'utf8').includes('serve.js')) signalProcess(child, 'SIGKILL')
  await eventually('both are noticed', () => nodeAt(cluster, 0).output.split('serves HTTP ended').length > 2)
  expect(await eventually('the node serves again', servedSerials)).toEqual(before)
})
