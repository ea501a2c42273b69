import type { BehindResult } from '@dbcluster/client'
import type { Command } from 'commander'
import type { JsonOptions, ProcessInit } from '../../connection/key-connection.js'
import { hasFilters, type SelectorOptions, selectorOptions } from '../../selection/selector.js'
import { withTargets } from '../../selection/targets.js'
import { listed } from '../../terminal/listed.js'
import { databaseOptions } from '../../terminal/options.js'
import { resultJson } from '../../terminal/result-json.js'
import { print } from '../../terminal/screen.js'
import { withoutControls } from '../../terminal/text-width.js'
import { formatCount } from '../../terminal/units.js'

interface Options extends JsonOptions, SelectorOptions {
  readonly template?: string
}

const BEHIND_EXIT_CODE = 2

/** `dbcluster db behind`. */
export const addBehindCommand = (db: Command, init: ProcessInit): void => {
  selectorOptions(databaseOptions(db.command('behind')))
    .description('show which databases lack a migration of their template, or have another schema; it wakes none')
    .option(
      '--template <name>',
      'compare all with this database, named without its app (default: that of each sign-up)',
    )
    .option('--json', 'print JSON, with all names')
    .addHelpText(
      'after',
      `\nThe exit code is ${BEHIND_EXIT_CODE} if a database is behind, different or unknown, or if none was compared.`,
    )
    .action(({ template, json, ...options }: Options) =>
      withTargets(
        [],
        { ...init, ...options, ...(!hasFilters(options) && { match: ['*'] }) },
        async (client, names, filters) => {
          const result = await client.databases.behind({
            ...filters,
            template,
            ...(options.copies && { copies: true }),
          })
          print(process.stdout, json ? [resultJson(result, 2)] : describeBehind(result, names.length))
          if (result.templates.length === 0 || result.groups.some(({ state }) => state !== 'ahead'))
            process.exitCode = BEHIND_EXIT_CODE
        },
      ),
    )
}

const describeBehind = (
  { counts, groups, migratedLastMinute: pace }: BehindResult,
  selected: number,
): readonly string[] => {
  const { upToDate, behind, different, ahead, unknown, withoutTemplate } = counts
  const all = Object.entries({
    'up to date': upToDate,
    behind,
    different,
    ahead,
    unknown,
    'without a template': withoutTemplate,
  })
  const total = all.reduce((sum, [, count]) => sum + count, 0)
  const parts = all.flatMap(([what, count]) => (count > 0 ? `${count.toLocaleString('en-US')} ${what}` : []))
  const isRunning = pace > 0 && behind > 0
  return [
    ...groups.flatMap((group) => [
      withoutControls(headingOf(group)),
      `  ${formatCount(group.count, 'database')}: ${listed(group.databases)}`,
    ]),
    `${formatCount(total, 'database')}: ${parts.join(', ') || 'none'}`,
    ...(selected > total ? [`Branches left out: ${selected - total}. --copies counts them too.`] : []),
    ...(isRunning
      ? [
          `${pace.toLocaleString('en-US')} migrated in the last minute. At that pace, the rest takes ${formatCount(Math.ceil(behind / pace), 'minute')}.`,
        ]
      : []),
    ...(total > 0 && total === withoutTemplate
      ? ['Nothing was compared. Name a database that is up to date with --template.']
      : []),
  ]
}

const headingOf = ({ state, template, missing }: BehindResult['groups'][number]): string =>
  ({
    behind: `behind ${template}${missing === null ? '' : `, without ${listed(missing)}`}`,
    different: `different from ${template}; \`dbcluster db diff NAME --from ${template}\` shows how`,
    ahead: `ahead of ${template}`,
    unknown: `not compared with ${template}: it was deleted, or a schema is not read yet`,
  })[state]
