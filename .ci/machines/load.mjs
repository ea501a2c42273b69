import { fork, spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from '../check-report.mjs'
import { until } from './start-machines.mjs'

const BALANCER = '127.0.0.1:8000'
/** Writes of each client that show that the network serves. */
const WRITES = 50

/** The balancer of docs/gateways.md, without TLS and syslog. */
const startBalancer = () => {
  const config = /^```haproxy\n(.*?)^```$/ms
    .exec(readFileSync(join(ROOT, 'docs/gateways.md'), 'utf8'))[1]
    .replace(/bind .*/, `bind ${BALANCER}`)
    .replaceAll(/^ *(log|user|option httplog)\b.*\n/gm, '')
  writeFileSync('/run/haproxy.cfg', config)
  spawn('haproxy', ['-db', '-f', '/run/haproxy.cfg'], { stdio: 'ignore' })
}

/** Starts clients that write until this process ends: the SDK with all URLs, and a libSQL client through a balancer. */
export const startLoad = (addresses, key) => {
  startBalancer()
  return startClients({
    urls: addresses.map((address) => `http://${address}:8080`),
    balancer: `http://${BALANCER}`,
    key,
  })
}

/** Starts those clients. The SDK gets `urls`, and the libSQL client gets the URL `balancer`. */
export const startClients = async ({ urls, balancer, key }) => {
  // In a process of its own, because this one waits for its commands.
  const writer = fork(join(import.meta.dirname, 'writer.mjs'), {
    env: { URLS: urls.join(','), BALANCER: balancer, KEY: key },
  })
  const ended = once(writer, 'exit').then(([code]) => Promise.reject(new Error(`the writer ended with ${code}`)))
  const answer = async () => (await Promise.race([once(writer, 'message'), ended]))[0]
  await answer()
  const ask = (question) => writer.send(question) && answer()
  return {
    stop: () => writer.kill(),
    /** Waits for further writes of both clients, and reads all rows. @returns the faults */
    async check() {
      const before = await ask('count')
      const hasWritten = async () =>
        Object.entries(await ask('count')).every(([name, count]) => count >= before[name] + WRITES)
      await until('further writes', hasWritten).catch(async (error) => {
        throw new Error(`${error.message}; errors: ${JSON.stringify(await ask('errors'))}`)
      })
      const results = await ask('compare')
      console.log(`     ${JSON.stringify(results)}`)
      return Object.entries(results)
        .filter(([, { error, lost, twice }]) => error !== undefined || lost.length > 0 || twice > 0)
        .map(([name]) => `${name} has lost or repeated writes, or could not read`)
    },
  }
}
