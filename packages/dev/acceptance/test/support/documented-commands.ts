import { readFileSync } from 'node:fs'

/** Places that a page names, and what stands for them in a test. */
export type Places = Readonly<Record<string, string>>

/** The `dbcluster` commands in a section of a page in docs, word by word, as somebody would type them. */
export const documentedCommands = (page: string, heading: string, places: Places): readonly (readonly string[])[] => {
  const text = readFileSync(new URL(`../../../../../docs/${page}`, import.meta.url), 'utf8')
  const [, after] = text.split(`\n## ${heading}\n`)
  if (after === undefined) throw new Error(`docs/${page} has no section "${heading}"`)
  const [section = ''] = after.split('\n## ')
  return [...section.matchAll(/^ *dbcluster ([^#\n]+)/gm)].map(([, line = '']) =>
    line
      .trim()
      .split(/ +/)
      .map((word) => places[word] ?? word),
  )
}
