/** Loads the alert rules into Prometheus' own tool, lets it play their tests, and lets it parse the queries for Grafana. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { attempt, createReport, ROOT, run, withTempDir } from './check-report.mjs'

const FOLDER = join(ROOT, 'configs', 'prometheus')

/** The installed promtool; else the one of Debian's package, unpacked into `dir` and not installed. */
const findPromtool = (dir) => {
  if (attempt('promtool', ['--version']).status === 0) return 'promtool'
  const apt = (...args) => attempt('apt-get', args, { cwd: dir }).status === 0
  // A new machine has no lists of packages yet.
  if (!apt('download', 'prometheus') && !(apt('update') && apt('download', 'prometheus'))) return undefined
  run('sh', ['-c', 'dpkg-deb -x prometheus_*.deb .'], { cwd: dir })
  return join(dir, 'usr', 'bin', 'promtool')
}

/** The queries of the Grafana dashboard as recording rules, which promtool can check. JSON is YAML. */
const writeGrafanaRules = (dir) => {
  const { panels } = JSON.parse(readFileSync(join(ROOT, 'configs', 'grafana', 'dbcluster.json'), 'utf8'))
  const rules = panels.flatMap(({ id, targets = [] }) =>
    targets.map(({ refId, expr }) => ({
      record: `panel_${id}_${refId}`,
      expr: expr.replaceAll('$__rate_interval', '1m'),
    })),
  )
  const file = join(dir, 'grafana.yml')
  writeFileSync(file, JSON.stringify({ groups: [{ name: 'grafana', rules }] }))
  return file
}

const report = createReport()
await withTempDir(async (dir) => {
  const promtool = findPromtool(dir)
  if (promtool === undefined) return report.skip('alert rules', 'there is no promtool: install prometheus')
  const check = (name, ...args) =>
    report.check(name, () => {
      run(promtool, args, { cwd: FOLDER })
    })
  await check('the example configuration and its rules load', 'check', 'config', 'prometheus.yml')
  await check('each alert fires when it should, and not before', 'test', 'rules', 'alerts.test.yml')
  await check('the queries of the Grafana dashboard are valid', 'check', 'rules', writeGrafanaRules(dir))
})
report.finish()
