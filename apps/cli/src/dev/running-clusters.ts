import { createHash } from 'node:crypto'
import { readdir, readFile, rm } from 'node:fs/promises'
import { homedir, tmpdir } from 'node:os'
import { join } from 'node:path'
import { writeFileAtomic } from '@dbcluster/runtime'
import type { ClusterFile } from './cluster.js'
import { ownerOf } from './leftovers.js'
import { clusterFiles } from './plan.js'

const hashOf = (text: string): string => createHash('sha256').update(text).digest('hex')

const home = (): string => {
  try {
    return homedir()
  } catch {
    // A container may run as a user without a home.
    return tmpdir()
  }
}

/**
 * The folder in which `dbcluster dev` announces its clusters. It is in the user's cache, because the installed package
 * may be read-only. Each installation or clone has its own, so its commands do not act on the cluster of another.
 * @param program URL of the command's file
 */
export const clustersFolderOf = (program: string, env: NodeJS.ProcessEnv): string =>
  join(env.XDG_CACHE_HOME || join(home(), '.cache'), 'dbcluster', 'clusters', hashOf(program).slice(0, 16))

/**
 * Lets other commands of this installation find the cluster that runs in a directory. The folder has one file per cluster, with
 * that directory as its text. If the folder cannot be written, this warns, and the cluster runs all the same.
 */
export const announceCluster = async (folder: string, directory: string): Promise<void> => {
  // Removes the files of earlier clusters, so that they do not pile up.
  await runningClusters(folder)
  await writeFileAtomic(join(folder, hashOf(directory)), directory).catch((error: Error) => {
    process.stderr.write(`Other commands need --data-dir to find this cluster: ${error.message}\n`)
  })
}

/** The clusters in such a folder that run now. Removes the files of those that have ended. */
export const runningClusters = async (folder: string): Promise<readonly ClusterFile[]> => {
  const names = await readdir(folder).catch(() => [])
  const clusters = await Promise.all(
    names.filter((name) => /^[0-9a-f]+$/.test(name)).map((name) => read(join(folder, name))),
  )
  return clusters.filter((cluster) => cluster !== undefined)
}

const read = async (file: string): Promise<ClusterFile | undefined> => {
  try {
    const directory = await readFile(file, 'utf8')
    if ((await ownerOf(directory)) !== undefined)
      return JSON.parse(await readFile(clusterFiles(directory).cluster, 'utf8')) as ClusterFile
    await rm(file, { force: true })
  } catch {
    // The cluster has ended just now, or another user runs it.
  }
  return undefined
}
