import type { Member } from '../cluster/member.js'

/** What nodes do by themselves, and the line that they log for it. */
const LINES: Readonly<Record<string, RegExp>> = {
  'moves begun by the balancer': /Moving a replica.* by=balancer/g,
  'moves completed': /Removing a replica.* reason=leaving/g,
  'sleeping replicas copied': /A sleeping replica was copied/g,
  'leaders that followed their load': /A leader has moved.* reason=load/g,
  'leaders moved for the balance': /A leader has moved.* reason=balance/g,
  'changes of ports': /A replica moves to other ports/g,
  'requests to give a place up': /A database is to give its place up/g,
}

/** Counts it in the logs, which cover all starts of a node. Its metrics would begin at 0 after each fault. */
export const activityOf = (members: readonly Member[]): Readonly<Record<string, number>> => {
  const logs = members.map(({ node }) => node.output)
  const countOf = (line: RegExp): number => logs.reduce((sum, log) => sum + (log.match(line)?.length ?? 0), 0)
  return Object.fromEntries(Object.entries(LINES).map(([what, line]) => [what, countOf(line)]))
}
