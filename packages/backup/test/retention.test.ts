import { describe, expect, test } from '@jest/globals'
import { expiredBackups } from '../src/catalog/retention.js'

const DAY_MS = 86_400_000
const NOW_MS = 1_000 * DAY_MS

/** `20`: 20 days old. `20 damaged`, `20 final`. */
const parse = (text: string) => ({
  text,
  takenAtMs: NOW_MS - Number.parseInt(text, 10) * DAY_MS,
  isFinal: text.endsWith('final'),
})

describe('with a retention of 14 days, and 21 days after the end of a generation,', () => {
  test.each<[title: string, backups: readonly string[], endedDays: number | undefined, expired: readonly string[]]>([
    ['the backup that was the newest 14 days ago stays', ['30', '15', '14', '0'], undefined, ['30']],
    ['an old backup stays while its successor is young', ['900', '1'], undefined, []],
    ['the last one stays however old it is', ['900', '800'], undefined, ['900']],
    ['a damaged backup is no successor', ['40', '30', '20 damaged'], undefined, ['40']],
    ['the copy of a replica that was set aside is no successor', ['40', '20 final'], 20, []],
    ['a backup that a fast clock has dated stays as long as its time says', ['1', '30'], undefined, []],
    ['the last one of a deleted database counts from the deletion', ['900', '800'], 21, ['900']],
    ['after that everything goes', ['900', '22 final'], 22, ['900', '22 final']],
    ['without backups there is nothing to do', [], undefined, []],
  ])('%s', async (_, backups, endedDays, expired) => {
    const found = await expiredBackups(backups.map(parse), {
      nowMs: NOW_MS,
      keepMs: 14 * DAY_MS,
      keepEndedMs: 21 * DAY_MS,
      endedAtMs: endedDays === undefined ? undefined : NOW_MS - endedDays * DAY_MS,
      isIntact: async ({ text }) => !text.endsWith('damaged'),
    })
    expect(found.map(({ text }) => text)).toEqual(expired)
  })
})
