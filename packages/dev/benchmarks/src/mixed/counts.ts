/** The counters of the nodes that the report shows, by their titles. */
export const COUNTERS = {
  'rqlited writes': { metric: 'rqlited_requests', kind: 'write' },
  'rqlited reads': { metric: 'rqlited_requests', kind: 'read' },
  'rqlited polls': { metric: 'rqlited_requests', kind: 'poll' },
  'rqlited other': { metric: 'rqlited_requests', kind: 'other' },
  'forward messages': { metric: 'peer_messages', kind: 'forward' },
  'lease messages': { metric: 'peer_messages', kind: 'lease' },
  heartbeats: { metric: 'peer_messages', kind: 'heartbeat' },
  forwarded: { metric: 'requests_forwarded', kind: undefined },
} as const

/** Values by the titles of {@link COUNTERS}. A metric that the nodes do not have is missing. */
export type Counts = Readonly<Record<string, number>>

/** Adds up the counters in the metrics of one or more nodes, given in the text format of Prometheus. */
export const parseCounts = (text: string): Counts => {
  const counts: Record<string, number> = {}
  for (const [title, { metric, kind }] of Object.entries(COUNTERS)) {
    const name = `dbcluster_(?:node_)?${metric}_total`
    if (!new RegExp(`^# TYPE ${name} `, 'm').test(text)) continue
    counts[title] = sumOf(text, name, kind)
  }
  return counts
}

/** The sum of one metric's values in such a text. @param name a regular expression @param kind only the values with this label */
export const sumOf = (text: string, name: string, kind?: string): number =>
  [...text.matchAll(new RegExp(`^${name}(\\{.*\\})? (\\S+)$`, 'gm'))]
    .filter(([, labels]) => kind === undefined || labels?.includes(`kind="${kind}"`))
    .reduce((sum, [, , value]) => sum + Number(value), 0)

/** How much each counter has grown. */
export const countsSince = (before: Counts, after: Counts): Counts =>
  Object.fromEntries(Object.entries(after).map(([title, count]) => [title, count - (before[title] ?? 0)]))
