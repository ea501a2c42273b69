/**
 * Type-checks the `ts` and `js` examples of the READMEs and of docs/ against the sources, in one run of the compiler.
 * The examples of the last release must compile too, apart from the breaks whose names the changelog shows.
 * A block continues the program of the blocks before it, unless it imports a package: then it begins a new one.
 */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { attempt, createReport, ROOT, run, withTempDir, workspacePackages } from './check-report.mjs'
import { announcedNames, LAST_RELEASE } from './surface/promise.mjs'

const BLOCK = /^```(ts|js)\b.*\n([\s\S]*?)^```$/gm
const USER_PAGE = /^(README|docs\/[\w-]+|(packages|apps)\/[\w-]+\/README)\.md$/
const IMPORTS_PACKAGE = /\bfrom '(?!node:)/
/** The root has the TypeScript that tools use as a library. The packages have the fast one. */
const TSC = join(ROOT, 'packages/protocol/node_modules/.bin/tsc')

const packages = workspacePackages()
const pages = [
  'README.md',
  ...readdirSync(join(ROOT, 'docs')).map((name) => `docs/${name}`),
  ...packages.flatMap(({ folder, path }) => (readdirSync(path).includes('README.md') ? [`${folder}/README.md`] : [])),
].filter((file) => file.endsWith('.md'))

const released = (file) => `${LAST_RELEASE.commit}:${file}`
const isReleased = (page) => page.startsWith(released(''))
const read = (page) => (isReleased(page) ? run('git', ['show', page]) : readFileSync(join(ROOT, page), 'utf8'))
const privateFolders = packages.filter(({ manifest }) => manifest.private).map(({ folder }) => folder)
const releasedPages = run('git', ['ls-tree', '-r', '--name-only', LAST_RELEASE.commit])
  .split('\n')
  .filter((file) => USER_PAGE.test(file) && !privateFolders.includes(dirname(file)))
  .map(released)

/** Each line of code keeps the number that it has in the page, so the compiler's errors point there. */
const programsOf = (page) => {
  const text = read(page)
  const programs = []
  for (const { 1: language, 2: code, index } of text.matchAll(BLOCK)) {
    if (programs.length === 0 || IMPORTS_PACKAGE.test(code)) programs.push({ page, language, code: '' })
    const program = programs.at(-1)
    const fenceLine = text.slice(0, index).split('\n').length
    program.code += '\n'.repeat(fenceLine + 1 - program.code.split('\n').length) + code
  }
  return programs
}

/** Where the imports of the examples lead: every entry point of our packages, the libSQL client, and Hono. */
const importPaths = () => ({
  '@libsql/client': [join(ROOT, 'packages/dev/acceptance/node_modules/@libsql/client/lib-esm/node.d.ts')],
  hono: [join(ROOT, 'packages/gateway/node_modules/hono/dist/types/index.d.ts')],
  ...Object.fromEntries(
    packages.flatMap(({ path, manifest }) =>
      Object.entries(manifest.exports ?? {}).flatMap(([entry, { '@dbcluster/source': source }]) =>
        typeof source === 'string' ? [[manifest.name + entry.slice(1), [join(path, source)]]] : [],
      ),
    ),
  ),
})

/** @returns the compiler's errors, each with the page and line of its example in place of the temporary file */
const compile = (programs) =>
  withTempDir((dir) => {
    const files = programs.map(({ language }, at) => `example-${at}.m${language}`)
    for (const [at, file] of files.entries()) writeFileSync(join(dir, file), programs[at].code)
    const compilerOptions = {
      checkJs: true,
      // The examples in JavaScript read `error.code` in a catch block.
      useUnknownInCatchVariables: false,
      types: ['node'],
      typeRoots: [join(ROOT, 'node_modules/@types')],
      paths: importPaths(),
    }
    const config = { extends: join(ROOT, 'tsconfig.base.json'), compilerOptions, files }
    writeFileSync(join(dir, 'tsconfig.json'), JSON.stringify(config))
    const { status, stdout, stderr, error } = attempt(TSC, ['--pretty', 'false'], { cwd: dir })
    if (status === 0) return []
    return (stdout || `tsc failed: ${error?.message ?? stderr}`)
      .trim()
      .split(/\n(?=\S)/)
      .map((fault) =>
        fault.replace(/^example-(\d+)\.m[jt]s\((\d+),\d+\)/, (_, at, line) => `${programs[at].page}:${line}`),
      )
  })

const announced = announcedNames()
/** The compiler quotes the name that it misses. */
const isAnnounced = (fault) =>
  isReleased(fault) && announced.has(/(?:[Pp]roperty|member(?: named)?|and) '(\w+)'/.exec(fault)?.[1])

const programs = [...pages, ...releasedPages].flatMap(programsOf)
console.log(`compiling ${programs.length} examples`)
const faults = (await compile(programs)).filter((fault) => !isAnnounced(fault))
const isIn = (page, fault) => fault.startsWith(`${page}:`)
const report = createReport()
for (const page of new Set(programs.map((program) => program.page)))
  await report.check(`the examples of ${page} compile`, () => faults.filter((fault) => isIn(page, fault)))
await report.check('the code that the examples import compiles', () =>
  faults.filter((fault) => !programs.some(({ page }) => isIn(page, fault))),
)
report.finish()
