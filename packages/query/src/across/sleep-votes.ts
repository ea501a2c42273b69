import type { SleepQuestions } from '@dbcluster/protocol'
import { type DatabaseComponents, nodesOfVoters, type Sleeper } from '@dbcluster/replica'

/*
 * The proof of sleep for many replicas, with one request to each node. The coordinator has its rules, and proves a single replica.
 */

/** Sends a request on `SLEEPERS_PROTOCOL`, and resolves with undefined if that fails. */
export type AskPeer = (peerId: string, questions: SleepQuestions) => Promise<readonly string[] | undefined>

/** Returns the replicas for which a majority confirms that their file has every write, and that their run is over. */
export const proveAsleep = async (
  sleepers: readonly Sleeper[],
  { self, ask }: { readonly self: string; readonly ask: AskPeer },
): Promise<ReadonlySet<Sleeper>> => {
  const lacking = new Map<Sleeper, number>()
  const byPeer = new Map<string, Sleeper[]>()
  for (const sleeper of sleepers) {
    const { voters } = sleeper.stopped
    if (voters.length > 1) lacking.set(sleeper, Math.floor(voters.length / 2))
    for (const peerId of new Set(nodesOfVoters(voters)))
      if (peerId !== self && !byPeer.get(peerId)?.push(sleeper)) byPeer.set(peerId, [sleeper])
  }
  // A silent node delays nothing while the others make a majority.
  await new Promise<unknown>((resolve, reject) => {
    const count = async ([peerId, asked]: [string, Sleeper[]]): Promise<void> => {
      const raftIds = await ask(peerId, questionsOf(asked))
      for (const [at, sleeper] of asked.entries()) {
        const votes = lacking.get(sleeper)
        if (votes === undefined || !sleeper.stopped.voters.some(({ id }) => id === raftIds?.[at])) continue
        if (votes > 1) lacking.set(sleeper, votes - 1)
        else lacking.delete(sleeper)
      }
      if (lacking.size === 0) resolve(undefined)
    }
    Promise.all([...byPeer].map(count)).then(resolve, reject)
  })
  return new Set(sleepers.filter((sleeper) => !lacking.has(sleeper)))
}

/** Answers the questions of another node. */
export const voteOnSleep = (
  { coordinator }: Pick<DatabaseComponents, 'coordinator'>,
  from: string,
  { names, clusterIds, runs, lastTerms, lastIndexes }: SleepQuestions,
): readonly string[] =>
  names.map((name, at) => {
    const [clusterId = '', run = 0, lastTerm = 0, lastIndex = 0] = [
      clusterIds[at],
      runs[at],
      lastTerms[at],
      lastIndexes[at],
    ]
    return coordinator.voteOnSleep(from, { name, clusterId, run, lastTerm, lastIndex }) ?? ''
  })

const questionsOf = (sleepers: readonly Sleeper[]): SleepQuestions => ({
  names: sleepers.map(({ record }) => record.name),
  clusterIds: sleepers.map(({ stopped }) => stopped.clusterId),
  runs: sleepers.map(({ stopped }) => stopped.run),
  lastTerms: sleepers.map(({ stopped }) => stopped.lastTerm),
  lastIndexes: sleepers.map(({ stopped }) => stopped.lastIndex),
})
