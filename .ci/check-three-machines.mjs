/**
 * Follows docs/production.md word by word: three machines with systemd, each block of the page run
 * or written where its first line says (`sh on=10.0.0.1`, `yaml on=… file=…`). Then a node is killed, and one is stopped.
 *
 *     node .ci/check-three-machines.mjs
 *
 * Needs root, and of Debian's packages systemd-container, debootstrap, openssh-client, iproute2. The first run installs a
 * Debian below node_modules/.cache.
 */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { attempt, createReport, ROOT, run } from './check-report.mjs'
import { makeRoot } from './machines/make-root.mjs'
import { runInside, startMachines } from './machines/start-machines.mjs'

const PAGE = join(ROOT, 'docs/production.md')
const MACHINES = ['10.0.0.1', '10.0.0.2', '10.0.0.3']
const TOOLS = ['systemd-nspawn', 'debootstrap', 'ssh', 'ip']

/** The blocks of the page that name a machine, in their order: `{ on: [machine], file, text }`. */
const readBlocks = () => {
  const page = readFileSync(PAGE, 'utf8')
  return [...page.matchAll(/^```\w+ on=(\S+)(?: file=(\S+))?\n([\s\S]*?)^```$/gm)].map(([, on, file, text]) => ({
    on: on.split(','),
    file,
    text,
  }))
}

/** What a reader puts in place of what the page leaves open. */
const fillIn = (text, machine, on) =>
  text
    .replace(/advertise_address: ".*"/, `advertise_address: "${machine}"`)
    .replaceAll(/\/ip4\/(\S+?)\/tcp\/4001\/p2p\/PEER_ID/g, (address, other) =>
      address.replace(
        'PEER_ID',
        /^peer id +(\S+)$/m.exec(on(other, 'dbcluster keys show --data-dir /var/lib/dbcluster'))[1],
      ),
    )

/** Runs or writes each block. Later ones build on earlier ones, so the first that fails ends the walk. */
const follow = async (report, blocks, on) => {
  for (const { on: machines, file, text } of blocks) {
    for (const machine of machines) {
      let done = false
      await report.check(`${machine}: ${file === undefined ? text.split('\n')[0] : `write ${file}`}`, () => {
        const filled = fillIn(text, machine, on)
        const printed = on(machine, file === undefined ? filled : `cat > ${file} <<'END'\n${filled}END\n`)
        done = !text.includes('AS answer') || printed.includes('"answer":42')
        return done ? [] : [printed]
      })
      if (done) continue
      console.log(on(machine, 'journalctl -o cat -n 50 -u "dbcluster-*"'))
      return false
    }
  }
  return true
}

/** What the unit file promises. Each script fails where a command in it does. */
const checkUnit = async (report, on) => {
  await report.check('a killed node takes its rqlited with it, and systemd starts it again', () => {
    const script = `
      rqlited=$(pgrep -x rqlited)
      systemctl kill --kill-whom=main --signal=KILL dbcluster-node
      timeout 30 tail --pid=$rqlited -f /dev/null
      systemctl start dbcluster-node`
    on('10.0.0.2', script)
  })
  await report.check('systemctl stop lets the node stop its rqlited in order', () => {
    const script = `
      systemctl stop dbcluster-node
      journalctl -u dbcluster-node -o cat | grep 'INFO Stopped'
      ! pgrep -x rqlited`
    on('10.0.0.3', script)
  })
}

const inside = async () => {
  const report = createReport()
  const onMachine = await startMachines(makeRoot(), MACHINES)
  const on = (machine, script) =>
    machine === 'workstation' ? run('bash', ['-ec', script]) : onMachine(machine, script)
  const [, ...blocks] = readBlocks()
  if (await follow(report, blocks, on)) await checkUnit(report, on)
  report.finish()
  // The machines still run; they end with this process.
  process.exit()
}

const outside = () => {
  const missing = TOOLS.filter((tool) => attempt('which', [tool]).status !== 0)
  if (process.getuid() !== 0 || missing.length > 0) {
    const report = createReport()
    report.skip('three machines', missing.length > 0 ? `not installed: ${missing.join(', ')}` : 'needs root')
    report.finish()
    return
  }
  makeRoot()
  // The first block needs a package registry, which the machines' network does not reach.
  run('bash', ['-ec', readBlocks()[0].text], { timeoutMs: 900_000 })
  process.exitCode = runInside([fileURLToPath(import.meta.url), 'inside'], process.env)
}

await (process.argv[2] === 'inside' ? inside() : outside())
