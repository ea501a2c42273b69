/** Runs what people type first: every code block of README.md, and the lines that `npm start` prints, in any order and again. */
import { readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { ROOT, run, withTempDir } from './check-report.mjs'
import { installClient } from './install/sdk.mjs'

/** What the check of deployment has done itself by now, in this clone. */
const START = 'git clone https://github.com/dbcluster/dbcluster.git\ncd dbcluster\nnpm start\n'

const readmeBlocks = (language) => {
  const readme = readFileSync(join(ROOT, 'README.md'), 'utf8')
  const blocks = [...readme.matchAll(/^```(\w+)\n(.*?)^```$/gms)].map(([, name, text]) => ({ name, text }))
  const others = blocks.filter(({ name }) => !['sh', 'js'].includes(name))
  if (others.length > 0) throw new Error(`README.md has code that nothing runs: ${others.map(({ name }) => name)}`)
  return blocks.filter(({ name, text }) => name === language && text !== START).map(({ text }) => text)
}

const printedLines = (printed) => {
  const from = printed.search(/^export KEY=/m)
  if (from < 0) throw new Error(`npm start printed nothing to paste\n${printed}`)
  return printed.slice(from)
}

/** Pastes lines into a shell. The HTTP API has another port than 8080 where that is taken. */
const paste = (lines, { url, api_key }) => {
  const command = lines.replaceAll('dbc_...', api_key).replaceAll('http://127.0.0.1:8080', url)
  const output = run('sh', ['-e', '-c', command], { cwd: ROOT, timeoutMs: 120_000 })
  return output.includes('"error"') ? [`${command}\nprinted\n${output}`] : []
}

/** @param file cluster.json of the cluster that `npm start` runs, @param printed what it has printed */
export const checkFirstLines = async (report, file, printed) => {
  const cluster = JSON.parse(readFileSync(file, 'utf8'))
  await report.check('the lines of npm start and of README.md work in any order, and again', () => {
    const [screen, readme] = [printedLines(printed), readmeBlocks('sh').join('\n')]
    return [screen, readme, readme, screen].flatMap((lines) => paste(lines, cluster))
  })
  await report.check('the example of npm start asks over HTTP and libp2p', () => {
    const output = run(process.execPath, [join(dirname(file), 'example.mjs')], { timeoutMs: 60_000 })
    return /bob@example\.com.*\{ users: \d+ \}/s.test(output) ? [] : [`it printed ${output}`]
  })
  await report.check('the JavaScript of README.md runs beside an installed SDK, and again', () =>
    withTempDir((dir) => {
      const project = join(dir, 'app')
      installClient(project)
      const env = { ...process.env, KEY: cluster.api_key }
      return readmeBlocks('js').flatMap((code) => {
        writeFileSync(join(project, 'app.mjs'), code.replaceAll('http://127.0.0.1:8080', cluster.url))
        const outputs = [1, 2].map(() => run(process.execPath, ['app.mjs'], { cwd: project, env, timeoutMs: 60_000 }))
        return outputs.filter((output) => !output.includes('bob@example.com')).map((output) => `it printed ${output}`)
      })
    }),
  )
}
