/** Checks that links into this repository lead to a file and a heading, that the README quotes the current figures, and that the manual stays short. */
import { existsSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { createReport, ROOT, run } from './check-report.mjs'

/** Published READMEs, alert rules and systemd units link by URL. */
const OWN_URL = /https:\/\/github\.com\/dbcluster\/dbcluster\/(?:blob|tree)\/main\/([\w./#-]*\w)/g
const RELATIVE_LINK = /\]\((?![a-z]+:)([^)\s]+)\)/g
/** Comments and error hints name pages by their path. */
const NAMED_PAGE = /(?<![\w./-])(docs\/[\w/-]+\.md(?:#[\w-]+)?)/g

/** The pages for users. Words are counted as `wc -w` does, with code and tables. */
const MANUAL_PAGE = /^docs\/(?!architecture)[\w-]+\.md$/
const MANUAL_MAX_WORDS = 40_000

const read = (file) => readFileSync(join(ROOT, file), 'utf8')
const withoutCode = (markdown) => markdown.replaceAll(/^ *```[\s\S]*?^ *```$/gm, '')
const files = run('git', ['ls-files', '--cached', '--others', '--exclude-standard', '-z'])
  .split('\0')
  .filter((file) => /\.(md|ts|mjs|ya?ml|service)$/.test(file) && existsSync(join(ROOT, file)))

/** The anchors that GitHub gives to the headings of a page. */
const anchorsOf = (page) =>
  [...withoutCode(read(page)).matchAll(/^#+ (.+)$/gm)].map(([, heading]) =>
    heading
      .toLowerCase()
      .replaceAll(/[^\w -]/g, '')
      .replaceAll(' ', '-'),
  )

/** The targets of a file's links, as paths from the root with their anchors. */
const targetsOf = (file) => {
  const text = read(file)
  const found = (pattern, within = text) => [...within.matchAll(pattern)].map(([, target]) => target)
  if (!file.endsWith('.md')) return [...found(OWN_URL), ...found(NAMED_PAGE)]
  const relative = found(RELATIVE_LINK, withoutCode(text).replaceAll(/`[^`\n]*`/g, ''))
  return [
    ...found(OWN_URL),
    ...relative.map((link) => (link.startsWith('#') ? file + link : join(dirname(file), link))),
  ]
}

const isBroken = (target) => {
  const [path, anchor] = target.split('#')
  if (!existsSync(join(ROOT, path))) return true
  return anchor !== undefined && path.endsWith('.md') && !anchorsOf(path).includes(anchor)
}

/** The rows of a text's tables, without the spaces that align them. */
const rowsOf = (markdown) => (markdown.match(/^\|.*\w.*$/gm) ?? []).map((row) => row.replaceAll(/ +/g, ' '))

const report = createReport()
await report.check('links lead to a file and a heading', () =>
  files.flatMap((file) => [...new Set(targetsOf(file))].filter(isBroken).map((target) => `${file}: no ${target}`)),
)
await report.check('the figures of README.md are those of docs/benchmarks.md', () => {
  const quoted = rowsOf(/^## Speed$(.*?)^## /ms.exec(read('README.md'))?.[1] ?? '')
  if (quoted.length === 0) return ['README.md has no table under "Speed"']
  const measured = rowsOf(read('docs/benchmarks.md'))
  return quoted.filter((row) => !measured.includes(row)).map((row) => `docs/benchmarks.md has no row ${row}`)
})
const words = files.filter((file) => MANUAL_PAGE.test(file)).flatMap((page) => read(page).match(/\S+/g) ?? []).length
await report.check(`the manual has ${words} of at most ${MANUAL_MAX_WORDS} words`, () =>
  words <= MANUAL_MAX_WORDS ? [] : ['Cut a subject, or move internals to their package. Do not compress sentences.'],
)
report.finish()
