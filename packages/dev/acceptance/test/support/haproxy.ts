import { spawn, spawnSync } from 'node:child_process'
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { findPortRanges, REPOSITORY } from '@dbcluster/testkit'
import { writeCertificate } from './certificate.js'

/** The program, if it is installed. */
export const HAPROXY = ['haproxy', '/usr/sbin/haproxy'].find((path) => spawnSync(path, ['-v']).status === 0)

/** A running HAProxy. */
export interface Haproxy {
  /** Host and port. */
  readonly address: string
  /** Its self-signed certificate. */
  readonly ca: string
  /** Its log so far. */
  log(): string
  stop(): Promise<void>
}

/** Starts HAProxy with the configuration in docs/gateways.md. Only addresses, paths and the user differ. */
export const startHaproxy = async (directory: string, nodeUrls: readonly string[]): Promise<Haproxy> => {
  const at = (name: string): string => join(directory, name)
  const ca = writeCertificate(at('chain.pem'), at('key.pem')).toString()
  writeFileSync(at('haproxy.pem'), ca + readFileSync(at('key.pem'), 'utf8'))
  let log = ''
  const syslog = createSocket('udp4', (line) => (log += line)).bind(0, '127.0.0.1')
  await once(syslog, 'listening')
  const address = `127.0.0.1:${(await findPortRanges(1, 1))[0]?.start}`

  const page = readFileSync(join(REPOSITORY, 'docs/gateways.md'), 'utf8')
  let config = /```haproxy\n(.*?)```/s.exec(page)?.[1] ?? ''
  const replacements = [
    // First, because a free port may begin with 443.
    [':443', address],
    ['/dev/log', `127.0.0.1:${syslog.address().port}`],
    ['user haproxy', ''],
    ['/etc/haproxy/dbcluster.pem', at('haproxy.pem')],
    ...nodeUrls.map((url, index) => [`10.0.0.${index + 1}:8080`, new URL(url).host] as const),
  ] as const
  for (const [from, to] of replacements) {
    if (!config.includes(from)) throw new Error(`the configuration in docs/gateways.md lacks ${from}`)
    config = config.replace(from, to)
  }
  writeFileSync(at('haproxy.cfg'), config)

  // With -dW, a warning about the configuration ends it.
  const child = spawn(HAPROXY ?? 'haproxy', ['-db', '-dW', '-f', at('haproxy.cfg')], { cwd: directory, stdio: 'pipe' })
  child.stderr.on('data', (text) => (log += text))
  const closed = once(child, 'close')
  return {
    address,
    ca,
    log: () => log,
    stop: async () => {
      child.kill('SIGKILL')
      syslog.close()
      await closed
    },
  }
}
