/**
 * Follows docs/production.md on machines with systemd: each block of the page runs where its first line says (`sh on=10.0.0.1`).
 * Then, under load, each machine is killed in turn, and the first one is replaced by an empty one. VERBOSE=1 shows all output.
 *
 *     node .ci/check-three-machines.mjs
 *
 * Needs root, Linux 5.14, and of Debian's packages systemd-container, debootstrap, openssh-client, iproute2, haproxy. The first
 * run installs a Debian below node_modules/.cache.
 */
import { fileURLToPath } from 'node:url'
import { attempt, createReport, run } from './check-report.mjs'
import { blocksOf, Reader } from './machines/guide.mjs'
import { startLoad } from './machines/load.mjs'
import { makeRoot } from './machines/make-root.mjs'
import { runInside, startMachines, until } from './machines/start-machines.mjs'

const NODES = ['10.0.0.1', '10.0.0.2', '10.0.0.3']
const [FIRST, SECOND, THIRD] = NODES
const GATEWAY = '10.0.0.4'
const TOOLS = ['systemd-nspawn', 'debootstrap', 'ssh', 'ip', 'haproxy']

/** Runs blocks of the page. @param only the one machine whose blocks count */
const follow = async ({ step, reader }, heading, only) => {
  for (const { on, text } of blocksOf(heading))
    for (const address of on.filter((one) => one !== 'workstation' && one === (only ?? one)))
      await step(
        `${address}: ${text
          .trim()
          .replaceAll(/ *(#.*)?\n/g, '; ')
          .slice(0, 90)}`,
        () => {
          const printed = reader.type(address, text)
          return !text.includes('AS answer') || printed.includes('"answer":42') ? [] : [printed]
        },
      )
}

/** The faults of a script that must fail with some text. */
const refusal = (reader, address, script, expected) => {
  const printed = reader.type(address, `! ${script}`)
  return expected.test(printed) ? [] : [printed]
}

/** What a user gets without root and without an rqlited of the machine. */
const checkDefaults = async ({ step, reader, machines }) => {
  reader.type(GATEWAY, 'npm install --global ./dbcluster.tgz; useradd --create-home user')
  reader.copyEmbedded(GATEWAY)
  const asUser = (script) => `runuser --login user --command 'set -e; ${script}'`
  const refused = (script, expected) => refusal(reader, GATEWAY, asUser(script), expected)
  await step('init refuses plain HTTP that was not chosen, and writes nothing', () => [
    ...refused(`dbcluster init --address ${GATEWAY}`, /add --plain-http/),
    ...refused('ls data node.yaml', /'data': No such.*'node.yaml': No such/s),
  ])
  await step('init and the node refuse the embedded rqlite beyond loopback', () => [
    ...refused(`dbcluster init --address ${GATEWAY} --plain-http`, /refused beyond loopback/),
    ...refused('timeout 120 dbcluster-node --config node.yaml', /refused beyond loopback/),
  ])
  await step('on loopback, a node needs neither choice, and listens nowhere else', async () => {
    const start = 'dbcluster-node --config node.yaml >log 2>&1 </dev/null & echo $! >pid'
    const init = asUser(`rm -r data node.yaml; dbcluster init --address 127.0.0.1; ${start}`)
    const [key] = /^dbc_\S+$/m.exec(machines.get(GATEWAY).run(init))
    const query = `curl -s http://127.0.0.1:8080/v1/database/list -H 'X-API-Key: ${key}' || true`
    await until('its answer', () => reader.type(GATEWAY, query).includes('databases'))
    const sockets = reader.type(GATEWAY, 'ss --no-header --listening --tcp --numeric --processes').split('\n')
    reader.type(GATEWAY, asUser('kill $(cat pid); timeout 60 tail --pid=$(cat pid) -f /dev/null'))
    return sockets.filter((line) => line !== '' && !/sshd| 127\.0\.0\.1:/.test(line))
  })
}

/** The next loss needs the replicas of the last one. */
const untilWhole = (reader, address) =>
  until('three healthy nodes with all replicas', () => {
    const { nodes, repairs } = JSON.parse(reader.type(address, 'dbcluster node list --json'))
    if (nodes.length !== 3 || repairs !== undefined || nodes.some(({ health }) => health !== 'healthy')) return false
    return reader.type(address, 'dbcluster db list').match(/3 of 3 replicas up|hibernating/g)?.length === 3
  })

const checkLosses = async (context) => {
  const { step, reader, machines } = context
  const load = await startLoad(NODES, reader.key)
  await step('the SDK and a libSQL client write', load.check)
  for (const address of NODES) {
    await machines.get(address).kill()
    await step(`without ${address}, both write, and no acknowledged write is lost`, load.check)
    await machines.get(address).boot()
    await step(`${address} returns by itself`, () => untilWhole(reader, address === FIRST ? SECOND : FIRST))
  }
  await machines.get(FIRST).kill()
  machines.get(FIRST).replaceDisk()
  await machines.get(FIRST).boot()
  reader.copyFiles(FIRST)
  await follow(context, 'Install', FIRST)
  await follow(context, 'Replace a machine')
  await step('the empty machine gets all replicas', () => untilWhole(reader, FIRST))
  await machines.get(SECOND).kill()
  await step(`with it and without ${SECOND}, no acknowledged write is lost`, load.check)
  await machines.get(SECOND).boot()
  await step(`${SECOND} returns by itself`, () => untilWhole(reader, FIRST))
}

const checkLostDirectory = async ({ step, reader, machines }) => {
  await step('a node without its directory founds no network, and neither does init there', async () => {
    reader.type(THIRD, 'systemctl stop dbcluster-node; rm -r /var/lib/dbcluster; ! systemctl start dbcluster-node')
    reader.type(THIRD, 'journalctl -u dbcluster-node -o cat | grep "founds no network"')
    await until('the loss', () => reader.type(FIRST, 'dbcluster node list').includes('unhealthy'))
    reader.type(FIRST, 'dbcluster node forget machine3; dbcluster invite')
    return refusal(reader, THIRD, `dbcluster init --address ${THIRD} --plain-http`, /has been a node of a network/)
  })
  const rule = ['ipproto', 'tcp', 'sport', '7001-7999', 'blackhole']
  for (const [address, expected] of [
    [THIRD, /does not reach the Raft port 7001 of 10.0.0.3/],
    [FIRST, /does not reach the Raft port 79\d\d of the inviting node 10.0.0.1/],
  ])
    await step(`join names a closed Raft port of ${address}`, () => {
      machines.get(address).ip('rule', 'add', ...rule)
      const faults = refusal(reader, THIRD, 'dbcluster join TOKEN --plain-http', expected)
      machines.get(address).ip('rule', 'del', ...rule)
      return faults
    })
  await step('join of a node refuses plain HTTP that was not chosen', () =>
    refusal(reader, THIRD, 'dbcluster join TOKEN', /this node would serve plain HTTP/),
  )
  await step('the same token then works there, from standard input, and the node serves only HTTPS', async () => {
    const script = `
      cd /etc/dbcluster
      openssl req -x509 -newkey rsa:2048 -noenc -subj /CN=node -addext subjectAltName=IP:${THIRD} -out cert.pem -keyout key.pem
      chown dbcluster key.pem
      echo TOKEN | dbcluster join --tls-cert cert.pem --tls-key key.pem
      curl --fail --cacert cert.pem https://${THIRD}:8080/healthz`
    reader.type(THIRD, script)
    await untilWhole(reader, THIRD)
    return refusal(reader, THIRD, `curl --fail http://${THIRD}:8080/healthz`, /curl: \((52|56)\)/)
  })
}

const checkGateway = async ({ step, reader }) => {
  await step('another machine cannot use that token', () =>
    refusal(reader, GATEWAY, 'dbcluster join TOKEN --plain-http', /was used/),
  )
  await step('join of a gateway refuses plain HTTP that was not chosen', () => {
    reader.type(SECOND, 'dbcluster invite --gateway')
    return refusal(reader, GATEWAY, 'dbcluster join TOKEN', /this gateway would serve plain HTTP/)
  })
  await step('a gateway joins, serves, and has no cluster key', async () => {
    reader.type(GATEWAY, 'dbcluster join TOKEN --plain-http; test ! -e /var/lib/dbcluster/keys/cluster.key')
    const list = `curl -s http://${GATEWAY}:8080/v1/database/list -H "X-API-Key: $KEY"`
    await until('its answer', () => reader.type(GATEWAY, list).includes('libsql'))
  })
}

const checkSecrets = ({ step, reader, machines }) =>
  step('no log and no process list has a key or a token', () => {
    const keys = reader.type(SECOND, 'cat /var/lib/dbcluster/keys/{network,cluster}.key').match(/[0-9a-f]{64}/g)
    const secrets = [...keys, reader.key, ...reader.tokens]
    return [...machines].flatMap(([address, machine]) => {
      const seen = machine.run('journalctl --all --output cat; cat /proc/[0-9]*/cmdline || true')
      if (keys.length !== 2 || !seen.includes('/etc/dbcluster/')) return [`${address}: nothing to compare`]
      return secrets.some((secret) => seen.includes(secret)) ? [address] : []
    })
  })

/** What the unit file promises. Each script fails where a command in it does. */
const checkUnit = async ({ step, reader }) => {
  await step('a killed node takes its rqlited with it, and systemd starts it again', () => {
    const script = `
      rqlited=$(pgrep -o -x rqlited)
      systemctl kill --kill-whom=main --signal=KILL dbcluster-node
      timeout 30 tail --pid=$rqlited -f /dev/null
      systemctl start dbcluster-node`
    reader.type(SECOND, script)
  })
  await step('systemctl stop lets the node stop its rqlited in order', () => {
    const script = `
      systemctl stop dbcluster-node
      journalctl -u dbcluster-node -o cat --since=-2min | grep 'INFO Stopped'
      ! pgrep -x rqlited`
    reader.type(THIRD, script)
  })
}

const inside = async () => {
  const report = createReport()
  const machines = await startMachines(makeRoot(), [...NODES, GATEWAY])
  const reader = new Reader(machines)
  // The machines still run at the end; they end with this process.
  const finish = () => {
    report.finish()
    process.exit()
  }
  /** Later steps build on earlier ones, so the first that fails ends the walk. */
  const step = async (name, check) => {
    let hasPassed = false
    await report.check(name, async () => {
      const faults = (await check()) ?? []
      hasPassed = faults.length === 0
      return faults
    })
    if (hasPassed) return
    for (const address of machines.keys())
      console.log(address, attempt('ssh', [`root@${address}`, 'journalctl -o cat -n 40 -u "dbcluster-*"']).stdout)
    finish()
  }
  const context = { step, reader, machines }
  for (const address of machines.keys()) reader.copyFiles(address)
  await checkDefaults(context)
  await follow(context, 'Install')
  await follow(context, 'Three machines')
  for (const check of [checkLosses, checkLostDirectory, checkGateway, checkSecrets, checkUnit]) await check(context)
  finish()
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
  run('bash', ['-ec', blocksOf('Install')[0].text], { timeoutMs: 900_000 })
  process.exitCode = runInside([fileURLToPath(import.meta.url), 'inside'], process.env)
}

await (process.argv[2] === 'inside' ? inside() : outside())
