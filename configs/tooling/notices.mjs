import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from './bootstrap/paths.mjs'

const read = (...path) => readFileSync(join(...path), 'utf8')

/** esbuild writes the path of each bundled file into a comment. */
const BUNDLED = /^\s*\/\/ \.\.\/\.\.\/(node_modules\/\.pnpm\/[^/]+\/node_modules\/(?:@[^/]+\/)?[^/]+)\//gm

/** Writes the licences of the libraries that the build has bundled into the programs of a folder. */
export const writeNotices = (dist) => {
  const folders = readdirSync(dist)
    .filter((name) => /\.c?js$/.test(name))
    .flatMap((name) => [...read(dist, name).matchAll(BUNDLED)].map(([, folder]) => join(ROOT, folder)))
  if (folders.length === 0) throw new Error(`the programs in ${dist} name no bundled library`)
  const notices = [...new Set(folders)].sort().map((folder) => {
    const { name, version, license } = JSON.parse(read(folder, 'package.json'))
    const files = readdirSync(folder).filter((file) => /^(licen[cs]e|notice|copying)/i.test(file))
    return [`===== ${name} ${version} (${license})`, ...files.map((file) => read(folder, file).trim())].join('\n\n')
  })
  writeFileSync(join(dist, 'THIRD-PARTY-NOTICES.txt'), `${notices.join('\n\n')}\n`)
}
