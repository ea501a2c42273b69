import {
  chmodSync,
  copyFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  realpathSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { ROOT, run } from '../check-report.mjs'

const PACKAGES = 'systemd,systemd-sysv,dbus,openssh-server,openssh-client,iproute2,curl,ca-certificates'
const DEBIAN = 'bookworm'
const DIRECTORY = join(ROOT, 'node_modules/.cache/dbcluster-machine')

/**
 * A Debian with systemd and sshd, as somebody prepares a machine for dbcluster: Node.js and npm are there, and root may
 * log in by a key. Made once; returns its directory.
 */
export const makeRoot = () => {
  const root = join(DIRECTORY, DEBIAN)
  if (!existsSync(root)) {
    const unfinished = join(DIRECTORY, 'unfinished')
    rmSync(unfinished, { recursive: true, force: true })
    mkdirSync(unfinished, { recursive: true })
    run('debootstrap', ['--variant=minbase', `--include=${PACKAGES}`, DEBIAN, unfinished], { timeoutMs: 1_800_000 })
    renameSync(unfinished, root)
  }
  copyFileSync(process.execPath, join(root, 'usr/bin/node'))
  chmodSync(join(root, 'usr/bin/node'), 0o755)
  rmSync(join(root, 'usr/local/bin/rqlited'), { force: true })
  addNpm(root)
  allowLogin(join(root, 'root/.ssh'))
  return root
}

/** Copies this machine's npm. It is offline there, so an install goes on without its optional dependencies. */
const addNpm = (root) => {
  const command = realpathSync(run('which', ['npm']).trim())
  cpSync(join(command, '../..'), join(root, 'usr/lib/node_modules/npm'), { recursive: true, dereference: true })
  run('ln', ['-sf', '../lib/node_modules/npm/bin/npm-cli.js', join(root, 'usr/bin/npm')])
  writeFileSync(join(root, 'root/.npmrc'), 'offline=true\n')
}

/** Gives a user's `.ssh` folder a key that opens every machine. */
const allowLogin = (folder) => {
  rmSync(folder, { recursive: true, force: true })
  mkdirSync(folder, { mode: 0o700 })
  const key = join(folder, 'id_ed25519')
  run('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', key])
  copyFileSync(`${key}.pub`, join(folder, 'authorized_keys'))
  writeFileSync(join(folder, 'config'), 'StrictHostKeyChecking no\nLogLevel ERROR\nConnectTimeout 5\n')
}
