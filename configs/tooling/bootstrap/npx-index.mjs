import { existsSync, readdirSync, readFileSync, realpathSync, writeFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { ROOT } from './paths.mjs'

/** npx starts the command of a clone through a link in a small project of its cache. */
const IN_NPX_CACHE = /^(.+\/_npx\/[^/]+)\/node_modules\/\.bin\/dbcluster$/

/** The linked packages in a `node_modules`, with those of its scopes. */
const linksIn = (folder) =>
  (existsSync(folder) ? readdirSync(folder, { withFileTypes: true }) : []).flatMap((entry) => {
    if (entry.name.startsWith('@')) return linksIn(join(folder, entry.name))
    return entry.isSymbolicLink() ? [join(folder, entry.name)] : []
  })

/** The lockfile entries of the packages that `folder` links to, and of those that they link to. */
const entriesOf = (project, folder) =>
  linksIn(join(folder, 'node_modules')).flatMap((link) => {
    const target = realpathSync(link)
    const { name, version, bin } = JSON.parse(readFileSync(join(target, 'package.json'), 'utf8'))
    const resolved = relative(project, target)
    return [
      [relative(project, link), { resolved, link: true }],
      [resolved, { name, version, bin }],
      ...entriesOf(project, target),
    ]
  })

/**
 * Makes the next `npx dbcluster` fast. Before npm runs the command of a clone, it reads every installed package twice:
 * from the clone, and through the link in its cache. That takes seconds. It reads its "hidden lockfile" instead if that is
 * newer than the directories, so this writes one in both places, with the direct dependencies. npm ignores a stale one.
 */
export const writeNpxIndex = () => {
  const [, cache] = IN_NPX_CACHE.exec(process.argv[1]) ?? []
  if (cache === undefined) return
  try {
    for (const project of [ROOT, cache].map((path) => realpathSync(path))) {
      const packages = Object.fromEntries(entriesOf(project, project))
      writeFileSync(join(project, 'node_modules/.package-lock.json'), JSON.stringify({ lockfileVersion: 3, packages }))
    }
  } catch {
    // Nothing is installed yet, or the clone is read-only. npx works without the file.
  }
}
