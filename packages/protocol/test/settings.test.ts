import { readFileSync } from 'node:fs'
import { expect, test } from '@jest/globals'
import { LEVEL } from '../src/levels.js'
import { SETTING_ROWS } from '../src/settings/settings.js'
import { effectOf, SETTING_KINDS } from '../src/settings/settings-forms.js'

test('the table in docs/settings.md is that of the code', () => {
  const page = readFileSync(new URL('../../../docs/settings.md', import.meta.url), 'utf8')
  const expected = SETTING_ROWS.map((row) => {
    const name = page.includes(`\n## ${row.name}\n`) ? `[\`${row.name}\`](#${row.name})` : `\`${row.name}\``
    const whenUnset = row.default ?? (row.kind === 'switch' ? 'false' : 'none')
    return `| ${[name, effectOf(row), SETTING_KINDS[row.kind].syntax, whenUnset, row.inheritedBy.join(', ')].join(' | ')} |`
  })
  const table = page.split('\n\n').find((block) => block.startsWith('| setting |'))
  expect(table?.split('\n').slice(2)).toEqual(expected)
})

test('each setting has a level that this release knows, and a property of its own', () => {
  expect(SETTING_ROWS.filter(({ level = LEVEL }) => level > LEVEL)).toEqual([])
  expect(new Set(SETTING_ROWS.map(({ property }) => property)).size).toBe(SETTING_ROWS.length)
})
