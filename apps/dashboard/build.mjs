/**
 * Builds the dashboard into `dist`: `index.html`, and the files that it loads from `assets/`. The builds of the programs that serve it
 * copy this folder.
 */
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { build } from 'esbuild'

const [folder, dist] = [import.meta.dirname, join(import.meta.dirname, 'dist')]
const read = (...path) => readFileSync(join(...path), 'utf8')

rmSync(dist, { recursive: true, force: true })
const { metafile } = await build({
  absWorkingDir: folder,
  entryPoints: ['src/main.tsx', 'src/styles/styles.css', 'src/icon.svg'],
  outdir: dist,
  entryNames: '[name]-[hash]',
  loader: { '.svg': 'copy' },
  conditions: ['@dbcluster/source'],
  target: ['chrome111', 'firefox121', 'safari16.4'],
  bundle: true,
  splitting: true,
  format: 'esm',
  minify: true,
  legalComments: 'none',
  metafile: true,
  logLevel: 'warning',
})

const assetOf = (name) => `assets/${readdirSync(dist).find((file) => file.startsWith(`${name}-`))}`
const [, main] = Object.entries(metafile.outputs).find(([, { entryPoint }]) => entryPoint === 'src/main.tsx')
const preloads = main.imports
  .filter(({ kind }) => kind === 'import-statement')
  .map(({ path }) => `<link rel="modulepreload" href="assets/${basename(path)}">`)
const html = read(folder, 'src/index.html')
  .replace('./main.tsx', assetOf('main'))
  .replace('./styles/styles.css', assetOf('styles'))
  .replace('./icon.svg', assetOf('icon'))
  .replace('</head>', `${preloads.join('')}</head>`)
writeFileSync(join(dist, 'index.html'), html)

// Minifying removes the notices of the libraries, and their licences require them.
const libraries = Object.values(metafile.outputs)
  .flatMap(({ inputs }) => Object.keys(inputs))
  .flatMap((input) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(input) ?? [])
const notices = [...new Set(libraries)].sort().map((library) => {
  const { name, version, license } = JSON.parse(read(folder, library, 'package.json'))
  const text = existsSync(join(folder, library, 'LICENSE')) ? read(folder, library, 'LICENSE').trim() : ''
  return `===== ${name} ${version} (${license})\n\n${text}\n`
})
writeFileSync(join(dist, 'notices.txt'), notices.join('\n'))
