import type { Client } from '@dbcluster/client'
import { toCamelCase, toSnakeCase } from '@dbcluster/client/internal'
import {
  DbClusterError,
  effectOf,
  SETTING_KINDS,
  SETTING_NAMES,
  SETTING_ROWS,
  type Settings,
  type SettingsChange,
  type SettingsResult,
  writtenSetting,
} from '@dbcluster/protocol'
import type { Command } from 'commander'
import { withDatabase } from '../../connection/database-connection.js'
import type { JsonOptions, ProcessInit } from '../../connection/key-connection.js'
import { changeEach } from '../../selection/each-database.js'
import { hasFilters, type SelectorOptions, selectorOptions } from '../../selection/selector.js'
import { withTargets } from '../../selection/targets.js'
import { databaseOptions } from '../../terminal/options.js'
import { table } from '../../terminal/table.js'

interface SetOptions extends JsonOptions, SelectorOptions {}

/** All settings except the labels, which have their own syntax. */
const SINGLE_VALUES = SETTING_ROWS.filter(({ kind }) => kind !== 'labels')
const KINDS = [...new Set(SINGLE_VALUES.map(({ kind }) => kind))]

const HELP = `
Settings:
${table([
  ...SINGLE_VALUES.map((row) => [`  ${row.name}=${row.kind.toUpperCase()}`, effectOf(row)]),
  ['  labels.KEY=TEXT', 'one label; labels=KEY=TEXT,KEY=TEXT sets several'],
])}

Values:
${table(KINDS.map((kind) => [`  ${kind.toUpperCase()}`, SETTING_KINDS[kind].syntax]))}

KEY= without a value unsets a setting or a label, and labels= removes all labels.

Examples:
  dbcluster db set myapp_users max_size=1GiB protected=true labels.plan=pro
  dbcluster db set --match 'tenant-*' --label plan=free max_size=10MiB`

/** `dbcluster db set`. */
export const addSetCommand = (db: Command, init: ProcessInit): void => {
  selectorOptions(databaseOptions(db.command('set')))
    .description('change the settings of a database or of many, or show them')
    .argument('[name]', 'name of the database, such as users; none with --match or --label')
    .argument('[settings...]', 'KEY=VALUE; without any, the settings are only shown')
    .option('--json', 'as JSON; with filters, one line for each database')
    .addHelpText('after', HELP)
    .action((first: string | undefined, others: readonly string[], { json, ...options }: SetOptions) => {
      const isNamed = first !== undefined && !first.includes('=')
      const pairs = isNamed || first === undefined ? others : [first, ...others]
      const change = readPairs(pairs)
      const apply = async (client: Client, name: string): Promise<SettingsResult> => {
        const database = await client.database(name, { open: false })
        return toSnakeCase(
          await (pairs.length === 0 ? database.settings() : database.changeSettings(toCamelCase(change))),
        )
      }
      if (!isNamed || hasFilters(options)) {
        const lineOf = (settings: SettingsResult): string =>
          json === true ? JSON.stringify(settings) : [settings.database, ...settingPairs(settings)].join(' ')
        return withTargets(isNamed ? [first] : [], { ...init, ...options }, (client, names) =>
          changeEach(names, (name) => apply(client, name).then(lineOf)),
        )
      }
      return withDatabase(first, { ...init, ...options }, async ({ client, name }) => {
        const settings = await apply(client, name)
        const text = json === true ? JSON.stringify(settings, null, 2) : table(settingRows(settings))
        process.stdout.write(`${text}\n`)
      })
    })
}

/** Parses arguments such as `max_size=10MiB` into a change of settings. The node validates the values. @throws DbClusterError `INVALID_VALUE` */
export const readPairs = (pairs: readonly string[]): SettingsChange => {
  const change = new Map<string, unknown>()
  const labels = new Map<string, string | null>()
  for (const [key, text] of pairs.map(splitPair)) {
    const row = SETTING_ROWS.find(({ name }) => name === key)
    const isUnset = text === '' || text === 'null'
    if (key.startsWith('labels.')) labels.set(key.slice('labels.'.length), text || null)
    else if (row === undefined) throw unknownSetting(key)
    else if (isUnset) change.set(key, null)
    else if (key === 'labels') for (const [one, value] of text.split(',').map(splitPair)) labels.set(one, value || null)
    else change.set(key, row.kind === 'switch' ? readSwitch(key, text) : text)
  }
  if (labels.size > 0 && change.has('labels'))
    throw invalid('labels= removes all labels, so it cannot stand beside others', 'use two commands')
  if (labels.size > 0) change.set('labels', Object.fromEntries(labels))
  return Object.fromEntries(change)
}

/** Drops the labels whose value is null. Null means "remove this label", and a new database has no labels to remove. */
export const withTexts = (labels: SettingsChange['labels']): Record<string, string> =>
  Object.fromEntries(Object.entries(labels ?? {}).flatMap(([key, text]) => (text === null ? [] : [[key, text]])))

/** Formats the settings as `KEY=VALUE` arguments for `db set`. Omits settings that are unset or false. */
export const settingPairs = (settings: Settings): readonly string[] =>
  valuesOf(settings).flatMap(([key, value]) => (value === null || value === false ? [] : `${key}=${value}`))

const settingRows = (settings: Settings): readonly (readonly string[])[] =>
  valuesOf(settings).map(([key, value, whenUnset]) => [key, String(value ?? `(${whenUnset})`)])

type Value = readonly [key: string, value: string | boolean | null, whenUnset?: string | undefined]

const valuesOf = (settings: Settings): readonly Value[] => [
  ...SINGLE_VALUES.map((row) => [row.name, writtenSetting(settings, row), row.default] as const),
  ...Object.entries(settings.labels).map(([key, text]) => [`labels.${key}`, text] as const),
]

const splitPair = (pair: string): readonly [key: string, text: string] => {
  const at = pair.indexOf('=')
  if (at > 0) return [pair.slice(0, at), pair.slice(at + 1)]
  throw invalid(
    `${JSON.stringify(pair)} is not KEY=VALUE`,
    'write it like max_size=10MiB or labels.plan=pro; KEY= unsets',
  )
}

const readSwitch = (key: string, text: string): boolean => {
  if (text === 'true' || text === 'false') return text === 'true'
  throw invalid(`${key} cannot be ${JSON.stringify(text)}`, 'write true or false')
}

const unknownSetting = (key: string): DbClusterError =>
  invalid(
    `there is no setting ${JSON.stringify(key)}`,
    `the settings are ${SETTING_NAMES.join(', ')}; a label is written labels.KEY=TEXT`,
  )

const invalid = (message: string, hint: string): DbClusterError =>
  new DbClusterError('INVALID_VALUE', message, { hint })
