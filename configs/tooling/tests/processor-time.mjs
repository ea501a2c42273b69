import { existsSync, readFileSync } from 'node:fs'

const SAMPLE_EVERY_MS = 500
const TICKS_PER_SECOND = 100

/**
 * Measures the processor time of a process and its descendants. It takes samples, because tests kill nodes and so leave orphans, whose
 * time the system adds to no parent of ours.
 * @returns a function that ends the measurement and gives the seconds; undefined on a system other than Linux
 */
export const measureProcessorTime = (pid) => {
  if (!existsSync(`/proc/${process.pid}/task/${process.pid}/children`)) return () => undefined
  const all = []
  const living = new Map()
  const add = (id, parent) => {
    all.push({ parent, own: 0, ofEndedChildren: 0 })
    living.set(id, all.at(-1))
  }
  const sample = () => {
    for (const [id, one] of living) {
      try {
        const fields = readFileSync(`/proc/${id}/stat`, 'utf8').split(') ').at(-1).split(' ').map(Number)
        Object.assign(one, { own: fields[11] + fields[12], ofEndedChildren: fields[13] + fields[14] })
        const children = readFileSync(`/proc/${id}/task/${id}/children`, 'utf8').match(/\d+/g) ?? []
        for (const child of children) if (!living.has(child)) add(child, one)
      } catch {
        living.delete(id)
      }
    }
  }
  add(String(pid))
  const timer = setInterval(sample, SAMPLE_EVERY_MS)
  const sum = (processes, ticksOf) => processes.reduce((total, one) => total + ticksOf(one), 0)
  /** The ticks of children that no sample saw. */
  const missed = (parent) =>
    Math.max(0, parent.ofEndedChildren - sum(all, (one) => (one.parent === parent ? one.own + one.ofEndedChildren : 0)))
  return () => {
    clearInterval(timer)
    return sum(all, (one) => one.own + missed(one)) / TICKS_PER_SECOND
  }
}
