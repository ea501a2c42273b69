// Starts a real rqlited behind an HTTP proxy, and changes its behaviour as `Differences` in imitation.ts describes.
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { createServer, request } from 'node:http'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'

const [real, json, ...given] = process.argv.slice(2)
const differences = JSON.parse(json)

if (given.length === 1) {
  const { stdout, stderr } = spawnSync(real, given, { encoding: 'utf8' })
  const output = `${stdout}${stderr}`
  console.log(
    differences.version ? output.replace(/^rqlited \S+(?= \w+ \w+ go)/, `rqlited ${differences.version}`) : output,
  )
  process.exit()
}

const freePort = async () => {
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address()
  await once(server.close(), 'close')
  return port
}

const data = given.at(-1)
const flagValue = (flag) => given[given.indexOf(flag) + 1]
const [{ username, password }] = JSON.parse(readFileSync(flagValue('-auth'), 'utf8'))
const authorization = `Basic ${btoa(`${username}:${password}`)}`
const port = await freePort()
const mark = differences.keepsFileWith && join(data, differences.keepsFileWith)
const snapshots = join(data, 'rsnapshots')
const fullNeeded = join(snapshots, 'FULL_NEEDED')

for (const name of differences.forgets ?? []) rmSync(join(data, name), { recursive: true, force: true })
// Of a flag that is given twice, the last value counts.
const args = [
  ...given
    .slice(0, -1)
    .filter((word, at) => !differences.without?.includes(word.startsWith('-') ? word : given[at - 1])),
  ...['-http-addr', `127.0.0.1:${port}`, '-http-adv-addr', flagValue('-http-addr')],
  ...(differences.deaf
    ? ['-raft-addr', `127.0.0.1:${await freePort()}`, '-raft-adv-addr', flagValue('-raft-addr')]
    : []),
  ...(mark && existsSync(mark) ? ['-on-disk-path', join(data, 'elsewhere.sqlite')] : []),
  data,
]
// SIGKILL of this process must end rqlited, too.
const child = spawn('/usr/bin/setpriv', ['--pdeathsig', 'KILL', real, ...args], { stdio: 'inherit' })
child.on('exit', (code) => process.exit(code ?? 1))

const send = async ({ method, url: path, headers }, body) => {
  const [response] = await once(request({ host: '127.0.0.1', port, method, path, headers }).end(body), 'response')
  return { status: response.statusCode, headers: response.headers, body: await buffer(response) }
}

process.on('SIGTERM', async () => {
  if (differences.snapshotOnSigterm)
    await send({ method: 'POST', url: '/snapshot', headers: { authorization } }).catch(() => undefined)
  if (mark) writeFileSync(mark, '')
  child.kill('SIGTERM')
})

let waiting = Promise.resolve()

const snapshot = async (incoming) => {
  if (differences.ignoresFullNeeded) rmSync(fullNeeded, { force: true })
  const isWhole = existsSync(fullNeeded) || readdirSync(snapshots).length === 0
  if (differences.emptyWalStatus && !isWhole && statSync(join(data, 'db.sqlite-wal')).size === 0) {
    const text = differences.emptyWalStatus === 500 ? 'no WAL data available for snapshot' : ''
    return { status: differences.emptyWalStatus, headers: {}, body: Buffer.from(text) }
  }
  const answer = await send(incoming)
  return differences.waitsForReads && answer.body.includes('checkpoint') ? snapshot(incoming) : answer
}

const answerTo = async (incoming) => {
  const body = await buffer(incoming)
  if (incoming.url.startsWith('/snapshot')) {
    waiting = snapshot(incoming)
    return waiting
  }
  if (differences.waitsForReads && incoming.url.startsWith('/db/')) await waiting
  return send(incoming, body)
}

createServer(async (incoming, response) => {
  try {
    const { status, headers, body } = await answerTo(incoming)
    const replaced = (differences.replace ?? []).reduce(
      (text, [from, to]) => text.replaceAll(new RegExp(from, 'g'), to),
      body.toString('latin1'),
    )
    response.writeHead(status, headers.location ? { location: headers.location } : {}).end(replaced, 'latin1')
  } catch {
    response.destroy()
  }
}).listen(Number(flagValue('-http-addr').split(':')[1]), '127.0.0.1')
