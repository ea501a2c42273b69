import { type ChildProcess, spawn } from 'node:child_process'
import { closeSync, mkdirSync, openSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import {
  createRqliteClient,
  type ReplicaSecurity,
  type ReplicaSpec,
  RQLITED_ENVIRONMENT,
  type RqliteBinary,
  type RqliteClient,
  replicaArguments,
} from '@dbcluster/rqlite'

const CLUSTER_ID = '0'.repeat(32)
const CERTIFICATE_LIFETIME_MS = 24 * 3_600_000

/** Where one hand-started rqlited lives. */
export interface BareMemberInit {
  readonly binary: RqliteBinary
  readonly directory: string
  readonly index: number
  readonly httpPort: number
  readonly raftPort: number
  readonly timing: ReplicaSpec['timing']
  /** Without it, the member uses neither TLS nor credentials. */
  readonly security: ReplicaSecurity | undefined
}

/** One rqlited as somebody would start it by hand, over all its runs. */
export class BareMember {
  readonly client: RqliteClient
  /** The credential that its HTTP port requires, if any. */
  readonly headers: Readonly<Record<string, string>>
  readonly #init: BareMemberInit
  #child: ChildProcess | undefined

  constructor(init: BareMemberInit) {
    this.#init = init
    mkdirSync(this.#data)
    const { httpPort, binary, security } = init
    const credential = security?.credentials(CLUSTER_ID)[0]
    this.client = createRqliteClient({ httpPort, capabilities: binary.capabilities, ...(credential && { credential }) })
    this.headers = credential ? { authorization: `Basic ${btoa(`${credential.username}:${credential.password}`)}` } : {}
  }

  get httpPort(): number {
    return this.#init.httpPort
  }

  /** The SQLite file that it writes. */
  get databasePath(): string {
    return join(this.#data, 'rqlite', 'db.sqlite')
  }

  /** @throws Error before its first start */
  get pid(): number {
    if (this.#child?.pid === undefined) throw new Error(`member ${this.#init.index} was never started`)
    return this.#child.pid
  }

  start(start: ReplicaSpec['start']): void {
    const { binary, directory, index, httpPort, raftPort, timing, security } = this.#init
    const spec: ReplicaSpec = {
      database: 'bare',
      clusterId: CLUSTER_ID,
      raftId: `member-${index}`,
      directory: this.#data,
      httpPort,
      raftHost: '127.0.0.1',
      raftPort,
      start,
      timing,
      foreignKeys: true,
      ...(security && { security }),
    }
    const log = openSync(join(directory, `${index}.log`), 'a')
    try {
      const args = replicaArguments(binary, spec, join(this.#data, 'rqlite'))
      writeSecrets(spec, args)
      this.#child = spawn(binary.path, args, { stdio: ['ignore', log, log], env: RQLITED_ENVIRONMENT })
    } finally {
      closeSync(log)
    }
  }

  /** Sends a signal, and resolves when the process is gone. */
  end(signal: 'SIGTERM' | 'SIGKILL'): Promise<void> {
    const child = this.#child
    return new Promise((resolve) => {
      if (child === undefined || child.exitCode !== null || child.signalCode !== null) return resolve()
      child.once('exit', () => resolve())
      child.kill(signal)
    })
  }

  get #data(): string {
    return join(this.#init.directory, `${this.#init.index}`)
  }
}

/** Writes the credentials and certificates to the files that the command line names. */
const writeSecrets = (spec: ReplicaSpec, args: readonly string[]): void => {
  if (spec.security === undefined) return
  const users = spec.security.credentials(spec.clusterId).map((credential) => ({ ...credential, perms: ['all'] }))
  const raft = spec.security.certificates(spec, Date.now(), CERTIFICATE_LIFETIME_MS)
  const contents = {
    '-auth': JSON.stringify(users),
    '-node-cert': raft.certificate,
    '-node-key': raft.privateKey,
    '-node-ca-cert': raft.authorities,
  }
  for (const [flag, text] of Object.entries(contents)) {
    const file = args.find((_, at) => args[at - 1] === flag)
    if (file === undefined) throw new Error(`the command line of a replica has no ${flag}`)
    mkdirSync(dirname(file), { recursive: true })
    writeFileSync(file, text, { mode: 0o600 })
  }
}
