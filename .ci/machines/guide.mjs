import { createHash } from 'node:crypto'
import { copyFileSync, mkdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT, run } from '../check-report.mjs'
import { embeddedPackages, rqlitedPath } from '../rqlited-path.mjs'

/** The blocks of one section of docs/production.md that name a machine (`sh on=10.0.0.1`), in their order. */
export const blocksOf = (heading) => {
  const sections = readFileSync(join(ROOT, 'docs/production.md'), 'utf8').split(/^## /m)
  const section = sections.find((text) => text.startsWith(`${heading}\n`))
  return [...section.matchAll(/^```sh on=(\S+)\n(.*?)^```$/gms)].map(([, on, text]) => ({ on: on.split(','), text }))
}

/** A reader of the page: it types the blocks, and pastes the token that it has seen last. */
export class Reader {
  /** The API key and the tokens that commands have printed. */
  key
  tokens = []
  #machines
  #checksum

  constructor(machines) {
    this.#machines = machines
    // The machines reach no release page, so each gets an archive of the same form.
    mkdirSync('/run/release/rqlite', { recursive: true })
    copyFileSync(rqlitedPath(), '/run/release/rqlite/rqlited')
    run('tar', ['-czf', '/run/release/rqlite.tar.gz', '-C', '/run/release', 'rqlite'])
    this.#checksum = createHash('sha256').update(readFileSync('/run/release/rqlite.tar.gz')).digest('hex')
  }

  /** Gives a machine the package and the archive of rqlite. */
  copyFiles(address) {
    run('scp', ['dist/dbcluster.tgz', '/run/release/rqlite.tar.gz', `root@${address}:`])
  }

  /** Adds the optional packages that npm installs beside dbcluster if it reaches a registry. */
  copyEmbedded(address) {
    const folder = this.type(address, 'npm root --global').trim()
    run('scp', ['-rp', ...embeddedPackages(), `root@${address}:${folder}`])
  }

  /** Runs a script on a machine. @returns its output */
  type(address, text) {
    const script = text
      .replace(/dbcluster rqlite install/, `$& --from rqlite.tar.gz --sha256 ${this.#checksum}`)
      .replace('TOKEN', this.tokens.at(-1))
      .replaceAll('$KEY', this.key)
    const printed = this.#machines.get(address).run(script)
    this.key ??= /^dbc_\S+$/m.exec(printed)?.[0]
    this.tokens.push(...(printed.match(/(?<=^dbcluster join )\S+$/gm) ?? []))
    if (process.env.VERBOSE) console.log(printed)
    return printed
  }
}
