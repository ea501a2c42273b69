import type { Group } from './play.js'
import type { Statement } from './statement.js'

/** Whether these statements still show the difference. */
export type StillFails = (groups: readonly Group[]) => Promise<boolean>

/**
 * Makes a failing scenario small: it leaves out statements, and then parts of statements. The statement with the difference
 * must be the last one.
 * @param triesMax how often it may call `stillFails`
 */
export const shrink = async (
  scenario: readonly Group[],
  stillFails: StillFails,
  triesMax: number,
): Promise<readonly Group[]> => {
  let groups = scenario
  let tries = 0
  const attempt = async (change: (statement: Statement) => readonly Statement[]): Promise<boolean> => {
    tries += 1
    if (tries > triesMax) return false
    const changed = groups.map((group) => group.flatMap(change)).filter(({ length }) => length > 0)
    const fails = await stillFails(changed)
    if (fails) groups = changed
    return fails
  }
  const leaveOut = (some: readonly Statement[]): Promise<boolean> =>
    some.length === 0 ? Promise.resolve(false) : attempt((statement) => (some.includes(statement) ? [] : [statement]))
  const earlier = (): readonly Statement[] => groups.flat().slice(0, -1)
  const leaveOutParts = async (): Promise<void> => {
    for (let size = Math.ceil(earlier().length / 2); size > 0; size = size === 1 ? 0 : Math.ceil(size / 2)) {
      for (let end = earlier().length; end > 0; end -= size)
        await leaveOut(earlier().slice(Math.max(0, end - size), end))
    }
  }

  // Most differences need no earlier statement, or only the tables and their first rows.
  for (const needed of [/^$/, /^CREATE TABLE/, /^(?:CREATE TABLE|INSERT OR IGNORE)/, /^(?!SELECT|PRAGMA|VALUES)/]) {
    if (await leaveOut(earlier().filter(({ sql }) => !needed.test(sql)))) break
  }
  await leaveOutParts()
  for (let at = groups.flat().length - 1; at >= 0; at -= 1) {
    for (let next = 0; tries <= triesMax; ) {
      const old = groups.flat()[at] as Statement
      const sql = shorterTexts(old.sql)[next]
      if (sql === undefined) break
      if (!(await attempt((statement) => [statement === old ? { ...old, sql } : statement]))) next += 1
    }
  }
  await leaveOutParts()
  return groups
}

const TOKEN = /'[^']*'|"[^"]*"|\w+\(|\w+|\S/g
const CLAUSE = /^(?:SELECT|FROM|WHERE|ORDER|GROUP|LIMIT|RETURNING|SET|VALUES|UNION|ON|AND|OR|AS|DEFAULT|CHECK|BEGIN|;)$/

/**
 * Texts with one part less, the shortest first. A part is a clause, an item of a list, or an expression in parentheses. Many of
 * the texts are not valid SQL; they do not show the difference, and so are not kept.
 */
const shorterTexts = (sql: string): readonly string[] => {
  const texts = new Set<string>()
  const replace = (from: number, to: number, by = ''): void => void texts.add(sql.slice(0, from) + by + sql.slice(to))
  const levels = [{ start: 0, item: 0, items: [] as string[], isAfterComma: false }]
  for (const { 0: token, index } of [...sql.matchAll(TOKEN), { 0: ';', index: sql.length }]) {
    const level = levels.at(-1)
    if (level === undefined) break
    if (token.endsWith('(')) levels.push({ start: index, item: index + token.length, items: [], isAfterComma: false })
    else if (token === ',' || token === ')' || CLAUSE.test(token)) {
      const item = sql.slice(level.item, index)
      const keyword = /^[A-Z]+ /.exec(item)?.[0] ?? ''
      level.items.push(item.trim())
      if (level.isAfterComma) replace(level.item - 1, index, ' ')
      else if (token === ',') replace(level.item + keyword.length, index + 1)
      else replace(level.item, index)
      Object.assign(level, { item: token === ',' ? index + 1 : index, isAfterComma: token === ',' })
      if (token !== ')') continue
      levels.pop()
      for (const by of ['1', ...level.items]) replace(level.start, index + 1, by)
    }
  }
  return [...texts].filter(({ length }) => length > 0 && length < sql.length).sort((a, b) => a.length - b.length)
}
