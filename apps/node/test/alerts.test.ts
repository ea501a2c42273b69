import { readFileSync } from 'node:fs'
import { addProcessMetrics, createGateway } from '@dbcluster/gateway'
import { createNodeMetrics, LogTap } from '@dbcluster/monitor/node'
import type { Logger } from '@dbcluster/protocol'
import { expect, test } from '@jest/globals'
import { QUIET_GAUGES } from './support/quiet-gauges.js'

const read = (path: string): string => readFileSync(new URL(`../../../${path}`, import.meta.url), 'utf8')
const ALERTS = read('configs/prometheus/alerts.yml')
const OPERATIONS = read('docs/operations.md')

const exportedNames = async (): Promise<readonly string[]> => {
  const metrics = createNodeMetrics(new LogTap())
  metrics.watch(QUIET_GAUGES)
  return [...(await metrics.registry.metrics()).matchAll(/^# TYPE (\S+)/gm)].map(([, name = '']) => name)
}

test('every metric that an alert rule names is exported by a node', async () => {
  const named = new Set(ALERTS.match(/dbcluster_node_\w+/g))
  expect(named.size).toBeGreaterThan(5)
  expect(await exportedNames()).toEqual(expect.arrayContaining([...named]))
})

test('the manual or the design of the monitor describes every metric of a node', async () => {
  const pages = OPERATIONS + read('packages/monitor/DESIGN.md')
  const own = (await exportedNames()).filter((name) => name.startsWith('dbcluster_'))
  expect(own.filter((name) => !pages.includes(`\`${name}`))).toEqual([])
})

test('every alert links to a section of docs/operations.md', () => {
  const links = [...ALERTS.matchAll(/runbook_url: \S+\/docs\/operations\.md#(\S+)/g)].map(([, anchor]) => anchor)
  expect(links).toHaveLength(ALERTS.match(/- alert:/g)?.length ?? 0)
  const headings = [...OPERATIONS.matchAll(/^#+ (.+)$/gm)].map(([, heading = '']) =>
    heading
      .toLowerCase()
      .replaceAll(/[^\w -]/g, '')
      .replaceAll(' ', '-'),
  )
  expect(headings).toEqual(expect.arrayContaining(links))
})

/** The labels of each series that a node or gateway exports, with those that Prometheus adds. */
const exportedLabels = (): ReadonlyMap<string, readonly string[]> => {
  const { registry, watch } = createNodeMetrics(new LogTap())
  addProcessMetrics(registry)
  watch(QUIET_GAUGES)
  const nothing = (): void => undefined
  const logger: Logger = { error: nothing, warn: nothing, info: nothing, debug: nothing, child: () => logger }
  createGateway()({ transport: {} as never, logger, registry })
  const metrics = registry.getMetricsAsArray() as unknown as readonly {
    name: string
    type: string
    labelNames: string[]
  }[]
  const series = metrics.flatMap(({ name, type, labelNames }): [string, string[]][] =>
    type === 'histogram'
      ? [
          [`${name}_bucket`, [...labelNames, 'le']],
          [`${name}_count`, labelNames],
          [`${name}_sum`, labelNames],
        ]
      : [[name, labelNames]],
  )
  return new Map([...series, ['up', []] as const].map(([name, labels]) => [name, [...labels, 'job', 'instance']]))
}

/** The metrics and labels of a query and its legend that do not exist. */
const unknownIn = (query: string, legend: string, known: ReadonlyMap<string, readonly string[]>): readonly string[] => {
  const captured = (text: string, pattern: RegExp): string[] => [...text.matchAll(pattern)].map(([, one = '']) => one)
  const bare = query.replaceAll(/"[^"]*"|\[[^\]]*\]/g, '')
  const metrics = captured(bare.replaceAll(/\{[^}]*\}|by \([^)]*\)|, \w+\)$/g, ' '), /\b([a-z_]\w*)\b(?! *\()/g)
  const grouped = captured(bare, /by \(([^)]*)\)/g).flatMap((list) => list.split(', '))
  const labels = [...captured(bare, /(\w+)(?:=|!=|!~)/g), ...grouped, ...captured(bare, /, (\w+)\)$/g)]
  const shown = captured(legend, /\{\{(\w+)\}\}/g)
  return [
    ...metrics.filter((metric) => !known.has(metric)),
    ...[...labels, ...shown].filter((label) => metrics.some((metric) => known.get(metric)?.includes(label) === false)),
    ...shown.filter((label) => grouped.length > 0 && !grouped.includes(label)),
  ]
}

test('the Grafana dashboard names only metrics and labels that nodes or gateways have', () => {
  const { panels, templating } = JSON.parse(read('configs/grafana/dbcluster.json')) as {
    panels: { targets?: { expr: string; legendFormat?: string }[] }[]
    templating: { list: { type: string; query: string }[] }
  }
  const known = exportedLabels()
  const targets = panels.flatMap(({ targets = [] }) => targets)
  const variables = templating.list.filter(({ type }) => type === 'query')
  expect(targets.length).toBeGreaterThan(20)
  expect(targets.flatMap(({ expr, legendFormat = '' }) => unknownIn(expr, legendFormat, known))).toEqual([])
  expect(variables.flatMap(({ query }) => unknownIn(query, '', known))).toEqual([])
  const wrong = 'sum by (app) (dbcluster_node_replicas{state="a"}) / max(dbcluster_node_nothing)'
  expect(unknownIn(wrong, '{{status}}', known)).toEqual(['dbcluster_node_nothing', 'state', 'app', 'status'])
})
