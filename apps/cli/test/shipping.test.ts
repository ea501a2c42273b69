import { spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { loadNodeConfig } from '@dbcluster/config'
import { expect, test } from '@jest/globals'
import { parse } from 'yaml'
import { NETWORK_SETTINGS } from '../src/setup/render-config.js'

const read = (path: string): string => readFileSync(new URL(`../../../${path}`, import.meta.url), 'utf8')

test('one service of compose.yaml builds the image, and none pulls that name from a registry', () => {
  const services = Object.entries<Record<string, unknown>>(
    parse(read('apps/node/compose.yaml'), { merge: true }).services,
  )
  expect(services.flatMap(([name, { build }]) => (build === undefined ? [] : name))).toEqual(['node1'])
  expect(services.filter(([, { pull_policy }]) => pull_policy !== 'never')).toEqual([])
})

test.each([
  ['0.5.0', true],
  ['0.5.0-dev', false],
])('the release workflow publishes %s: %s', (version, isPublished) => {
  // The script finds no program, only these two functions.
  const doubles = 'node() { :; }; pnpm() { echo "pnpm $*"; }; '
  const script = doubles + JSON.parse(read('package.json')).scripts['release:publish']
  const env = { PATH: '/nonexistent', npm_package_version: version }
  // pnpm appends the arguments of a script to its text.
  const { status, stdout } = spawnSync('/bin/sh', ['-c', `${script} --dry-run`], { env, encoding: 'utf8' })
  expect([status, /^pnpm publish .* --dry-run$/m.test(stdout)]).toEqual([0, isPublished])
})

test('only the job that publishes can prove its identity to npm, after all others, and without a stored token', () => {
  const text = read('.github/workflows/release.yml')
  const { permissions, jobs } = parse(text)
  const { publish, ...others } = jobs
  expect(text).not.toContain('secrets.')
  expect(JSON.stringify([permissions, others])).not.toContain('id-token')
  expect(publish.permissions['id-token']).toBe('write')
  expect(publish.needs.toSorted()).toEqual(Object.keys(others).toSorted())
  expect(publish.if).toBeUndefined()
  expect(read('CONTRIBUTING.md')).toContain(`--file release.yml --environment ${publish.environment} `)
})

test('systemd, compose and the chart give a node the same three minutes to stop', () => {
  const { services } = parse(read('apps/node/compose.yaml'), { merge: true })
  expect(['node1', 'node2', 'node3'].map((name) => services[name].stop_grace_period)).toEqual(Array(3).fill('180s'))
  expect(read('apps/node/dbcluster-node.service')).toMatch(/^TimeoutStopSec=180s$/m)
  expect(read('configs/helm/dbcluster/templates/_helpers.tpl')).toMatch(/^terminationGracePeriodSeconds: 180$/m)
})

test('the image has the settings that init chooses, and room for thousands of databases', () => {
  const lines = [...read('apps/node/Dockerfile').matchAll(/^ +'(\w+: \{.*\})'/gm)].map(([, line]) => line)
  const text = lines.join('\n')
  for (const { path, value } of NETWORK_SETTINGS) expect(parse(text)).toHaveProperty(path.map(String), value)
  expect(loadNodeConfig({ text, directory: '/' }).config.database.maxDatabases).toBe(10_000)
})
