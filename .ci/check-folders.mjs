/**
 * Fails if sibling folders in a `src` import each other, directly or through other siblings. Imports of types count too. A folder
 * includes its subfolders. The files beside the folders are not judged: they hold both the entry points and the shared types.
 */
import { existsSync, readFileSync } from 'node:fs'
import { join, posix } from 'node:path'
import { createReport, ROOT, run } from './check-report.mjs'

const SOURCE = /^(apps|packages)\/[^/]+\/src\/.*\.tsx?$/
const RELATIVE_IMPORT = /(?:from |import[ (])'(\.[^']*)'/g

/** The two sibling folders that contain these files; undefined if one file is in the same folder as the other, or above it. */
const siblingsOf = (...files) => {
  const [from, to] = files.map((file) => posix.dirname(file).split('/'))
  const depth = from.findIndex((name, at) => name !== to[at])
  return depth < 0 || depth === to.length ? undefined : [from, to].map((path) => path.slice(0, depth + 1).join('/'))
}

/** For each folder: the siblings that it imports, each with one example. */
const imports = new Map()
for (const file of run('git', ['ls-files', '--cached', '--others', '--exclude-standard', '-z']).split('\0')) {
  if (!SOURCE.test(file) || !existsSync(join(ROOT, file))) continue
  for (const [, specifier] of readFileSync(join(ROOT, file), 'utf8').matchAll(RELATIVE_IMPORT)) {
    const [from, to] = siblingsOf(file, posix.join(file, '..', specifier)) ?? []
    if (from !== undefined) imports.set(from, (imports.get(from) ?? new Map()).set(to, `${file} imports ${specifier}`))
  }
}

/** The imports of the shortest circle through a folder; undefined if there is none. */
const circleThrough = (start) => {
  const paths = new Map([[start, []]])
  // A breadth-first search: the loop also visits the entries that it adds.
  for (const [folder, path] of paths) {
    for (const [next, example] of imports.get(folder) ?? []) {
      if (next === start) return [...path, example]
      if (!paths.has(next)) paths.set(next, [...path, example])
    }
  }
  return undefined
}

const report = createReport()
await report.check('no circle between folders', () => [
  ...new Set([...imports.keys()].flatMap((folder) => circleThrough(folder)?.sort().join('\n  and ') ?? [])),
])
report.finish()
