import { createHmac } from 'node:crypto'
import { isDbClusterError, type Operation } from '@dbcluster/protocol'
import { eventually, type TestCluster } from '@dbcluster/testkit'
import type { Call, Subject } from './step.js'

/** The cluster of the model must accept JWTs with this secret. */
export const JWT_SECRET = 'the secret of the issuer in the model'

/** The customer of one life of a name. */
interface Owner {
  readonly life: number
  /** The credentials that end with the life, by their kinds. */
  readonly credentials: Readonly<Record<'key' | 'token' | 'narrow token' | 'JWT' | 'JWT for two', string>>
  /** A key that lists the name. It ends when the name gets a database with other rows. */
  readonly listKey: string
  /** No backup or job of this life has an earlier generation. */
  readonly firstGeneration: number
  isSucceeded?: boolean
}

/** I19: gives each life of a name its own credentials, and checks that neither they nor a reference reach another life. */
export class Owners {
  /** The kinds of checks that have not met a reused name yet. */
  readonly unproven = new Set(['credentials', 'references'])
  readonly #cluster: TestCluster
  readonly #owners = new Map<string, Owner[]>()

  constructor(cluster: TestCluster) {
    this.#cluster = cluster
  }

  /** Whether the key of the present life has ended. It shows what the nodes did where a step may begin a life. */
  async hasEnded({ name, life }: Subject): Promise<boolean> {
    const key = this.#owners.get(name)?.find((owner) => owner.life === life)?.credentials.key
    return key !== undefined && !(await this.#opens(name, key))
  }

  /** Checks all credentials that a name has had. @param made the call that has just succeeded on it @throws Error */
  async match({ name, life, state }: Subject, made: Call | undefined): Promise<void> {
    const owners = this.#owners.get(name) ?? []
    this.#owners.set(name, owners)
    const earlier = owners.filter((owner) => state === undefined || owner.life !== life)
    const beginsLife = made !== undefined && earlier.length === owners.length
    // A copy may bring the rows of an earlier owner back, whose key then stays.
    if (beginsLife && (made.signsUp || made.source === undefined)) for (const owner of earlier) owner.isSucceeded = true
    if (state !== undefined && earlier.length === owners.length) owners.push(await this.#admit(name, life))
    for (const owner of owners.slice(-3)) {
      const isPresent = !earlier.includes(owner)
      const all = { ...owner.credentials, ...((isPresent || owner.isSucceeded) && { list: owner.listKey }) }
      for (const [kind, credential] of Object.entries(all))
        await eventually(
          `the ${kind} of life ${owner.life} ${isPresent ? 'opens' : 'does not open'} ${name}`,
          async () => (await this.#opens(name, credential)) === isPresent,
        )
      if (!isPresent || earlier.length === 0) continue
      for (const credential of [
        owner.credentials.key,
        owner.credentials.JWT,
        owner.credentials['JWT for two'],
        owner.listKey,
      ])
        await this.#checkPast(name, credential, owner.firstGeneration)
      this.unproven.delete('credentials')
    }
  }

  /** Checks that no copy refers to a later database of its source's name. @throws Error */
  async matchReferences(subjects: readonly Subject[]): Promise<void> {
    for (const { name, state, source } of subjects) {
      const present = subjects.find((one) => one.name === source?.name && one.state !== undefined)
      if (state === undefined || present === undefined || present.life === source?.life) continue
      const match = [name]
      const { templates } = await this.#ask({ op: 'behind', match, copies: true, limit: 1 })
      const labelled = await this.#ask({ op: 'list', match, labels: { branch_of: present.name } })
      const restored = await this.#ask({ op: 'list', match, labels: { restored_from: present.name } })
      if (templates.includes(present.name) || labelled.databases.length + restored.databases.length > 0)
        throw new Error(`${name} refers to a later database named ${present.name}`)
      this.unproven.delete('references')
    }
  }

  async #admit(database: string, life: number): Promise<Owner> {
    const { keys, tokens } = this.#cluster.client(this.#node)
    const [scope, expiresInSeconds] = ['admin', 86_400] as const
    const credentials = {
      key: (await soon(() => keys.create({ database, scope }))).key,
      token: (await soon(() => tokens.create(database, { expiresInSeconds }))).token,
      'narrow token': (await soon(() => tokens.create(database, { expiresInSeconds, rowsOnly: true }))).token,
      JWT: this.#jwt([database]),
      'JWT for two': this.#jwt([database, 'unused']),
    }
    const listKey = (await soon(() => keys.create({ databases: [database], scope }))).key
    // A position begins with the generation.
    const generation = await soon(async () => {
      const { results } = await this.#ask({ op: 'changes', match: [database] })
      return Number.parseInt(results[0]?.position ?? '', 10)
    })
    return { life, credentials, listKey, firstGeneration: generation }
  }

  #jwt(databases: readonly string[]): string {
    const iat = Date.now() / 1_000
    const claims = { app: this.#cluster.app, scope: 'admin', databases, iat, exp: iat + 86_400 }
    const input = [{ alg: 'HS256' }, claims].map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
    return `${input.join('.')}.${createHmac('sha256', JWT_SECRET).update(input.join('.')).digest('base64url')}`
  }

  /** A peek neither creates nor wakes the database. */
  async #opens(database: string, credential: string): Promise<boolean> {
    const query = { op: 'query', database, statement: { sql: 'SELECT 1' }, peek: true } as const
    const { opens } = await eventually(`${database} answers a credential`, () =>
      this.#cluster.ask(this.#node, query, { credential }).then(
        () => ({ opens: true }),
        (error: unknown) => {
          if (!isDbClusterError(error)) throw error
          if (['UNAUTHENTICATED', 'FORBIDDEN'].includes(error.code)) return { opens: false }
          if (error.code === 'DATABASE_NOT_FOUND' || error.details?.asleep === true) return { opens: true }
          throw error
        },
      ),
    )
    return opens
  }

  async #checkPast(database: string, credential: string, first: number): Promise<void> {
    const { backups } = await this.#ask({ op: 'backupsOf', database }, credential)
    const { jobs } = await this.#ask({ op: 'jobs' }, credential)
    const foreign = [...backups, ...jobs.filter(({ kind }) => kind === 'backup')].filter(
      ({ generation = 1 }) => generation < first,
    )
    if (foreign.length > 0) throw new Error(`a later owner of ${database} sees ${JSON.stringify(foreign)}`)
  }

  #ask<O extends Operation>(operation: O, credential = this.#cluster.key) {
    return soon(() => this.#cluster.ask<O['op']>(this.#node, operation as never, { credential }))
  }

  get #node(): number {
    return this.#cluster.nodes.find(({ running }) => running)?.index ?? 0
  }
}

const soon = <T>(call: () => Promise<T>) => eventually('a node answers', call)
