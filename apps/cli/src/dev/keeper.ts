// The program `keeper.js`. It outlives a `dbcluster dev` that is killed, and ends what that command has started.
import { rm } from 'node:fs/promises'
import { createInterface } from 'node:readline'
import type { ProcessIdentity } from '@dbcluster/runtime'
import { endDataDirectory, ownerOf } from './leftovers.js'
import { clusterFiles, readPlan } from './plan.js'
import { endProcess } from './processes.js'
import type { KeptCluster } from './start-keeper.js'

/** An idle node stops within a second. Nobody waits for the requests of a busy one any longer. */
const GRACE_MS = 5_000

const { directory, isTemporary, devPid } = JSON.parse(process.argv[2] ?? '') as KeptCluster

// The input ends when `dev` is gone. After an orderly stop, `dev` kills this process first.
const children: ProcessIdentity[] = []
for await (const line of createInterface({ input: process.stdin })) children.push(JSON.parse(line))

await Promise.all(children.map((child) => endProcess(child, GRACE_MS)))
// A new run in the same directory ends the other leftovers itself.
if (((await ownerOf(directory))?.pid ?? devPid) === devPid) {
  const files = clusterFiles(directory)
  await rm(files.cluster, { force: true })
  const nodes = (await readPlan(directory))?.nodes ?? []
  await Promise.all(nodes.map(({ name }) => endDataDirectory(files.dataDir(name), GRACE_MS)))
  if (isTemporary) await rm(directory, { recursive: true, force: true, maxRetries: 3 })
}
