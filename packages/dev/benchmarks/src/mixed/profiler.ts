/**
 * Nodes load this module with `--import`, and their serving processes inherit it. SIGWINCH starts a CPU profile, and SIGURG writes it
 * to the `directory` in the module's URL. A process without this module ignores both signals.
 */
import { mkdirSync, writeFileSync } from 'node:fs'
import { Session } from 'node:inspector'
import { join } from 'node:path'

const directory = new URL(import.meta.url).searchParams.get('directory') ?? ''
const kind = process.argv[1]?.endsWith('serve.js') ? 'serving' : 'node'
const session = new Session()
let turn = 0

process.on('SIGWINCH', () => {
  session.connect()
  session.post('Profiler.enable')
  session.post('Profiler.start')
})

process.on('SIGURG', () => {
  session.post('Profiler.stop', (error, result) => {
    if (error !== null) throw error
    turn += 1
    mkdirSync(directory, { recursive: true })
    writeFileSync(join(directory, `turn${turn}-${kind}-${process.pid}.cpuprofile`), JSON.stringify(result.profile))
  })
  session.disconnect()
})
