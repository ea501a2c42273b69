/** What the promise to programs covers: the user docs of the last release, apart from the breaks that the changelog names. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from '../check-report.mjs'

/** The change that opens a new version also moves this. */
export const LAST_RELEASE = { version: '0.6.0', commit: '715a42cc' }

const read = (page) => readFileSync(join(ROOT, page), 'utf8')

/** The words in the code blocks and code spans of a text. */
const namesIn = (markdown) =>
  new Set((markdown.match(/^```[\s\S]*?^```$|`[^`\n]+`/gm) ?? []).flatMap((code) => code.match(/[\w-]+/g) ?? []))

/** The names that the pages about the SDK show. */
export const documentedNames = () => {
  const manual = readdirSync(join(ROOT, 'docs')).flatMap((name) => (name.endsWith('.md') ? `docs/${name}` : []))
  return namesIn(['README.md', 'packages/client/README.md', ...manual].map(read).join('\n'))
}

/** The names that the changelog shows above the last release. A break of such a name has its upgrade step there. */
export const announcedNames = () => namesIn(read('CHANGELOG.md').split(`\n## ${LAST_RELEASE.version}\n`)[0])
