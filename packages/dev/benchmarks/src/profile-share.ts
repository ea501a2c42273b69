/** What is used of a `.cpuprofile` of V8. */
export interface CpuProfile {
  readonly nodes: readonly {
    readonly id: number
    readonly callFrame: { readonly functionName: string }
    readonly children?: readonly number[]
  }[]
  /** The node that each sample was in. */
  readonly samples: readonly number[]
  /** Microseconds since the sample before. */
  readonly timeDeltas: readonly number[]
}

/** Samples in which a process worked, and those of them in certain functions. */
export interface ProfileShare {
  readonly busy: number
  readonly inside: number
}

/**
 * Counts the samples in these functions and in all that they call.
 * @param seconds only this time counts, up to the last such sample: before it, the process started and was compiled
 */
export const profileShare = (profile: CpuProfile, names: readonly string[], seconds: number): ProfileShare => {
  const { nodes, samples, timeDeltas } = profile
  const byId = new Map(nodes.map((node) => [node.id, node]))
  const wanted = new Set(nodes.filter(({ callFrame }) => names.includes(callFrame.functionName)).map(({ id }) => id))
  // A Set also visits what is added during the loop.
  for (const id of wanted) for (const child of byId.get(id)?.children ?? []) wanted.add(child)
  const share = { busy: 0, inside: 0 }
  let leftUs = seconds * 1e6
  for (let at = samples.findLastIndex((id) => wanted.has(id)); at >= 0 && leftUs > 0; at -= 1) {
    const id = samples[at] ?? 0
    leftUs -= timeDeltas[at] ?? 0
    if (byId.get(id)?.callFrame.functionName !== '(idle)') share.busy += 1
    if (wanted.has(id)) share.inside += 1
  }
  return share
}
