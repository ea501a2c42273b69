import { cpSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import type { TestCluster, TestNode } from '@dbcluster/testkit'
import {
  MACHINE_FAULTS,
  mountOwnDisks,
  type OwnDisks,
  strikeMachine,
  whyNoFault,
  whyNoOwnDisks,
} from '@dbcluster/testkit/machines'
import { type Chance, chanceFrom, pick } from '../chance.js'
import { type Fault, heal, isWhole } from './faults.js'

const DISK_BYTES = 2 * 1024 ** 3
/** The share of calls that meet a fault of machines. */
const SHARE = 0.25

/** The machines of a cluster's nodes, and their faults. Each kind comes on one node and on all, before any comes again. */
export class Machines {
  readonly #chance: Chance
  readonly #folder = mkdtempSync(join(tmpdir(), 'dbcluster-disks-'))
  readonly #disks: OwnDisks[] = []
  #round: { readonly kind: (typeof MACHINE_FAULTS)[number]; readonly isOnAll: boolean }[] = []

  constructor(chance: Chance) {
    this.#chance = chance
  }

  /** Mounts the disks of so many nodes. @throws Error where this machine allows not all faults */
  async prepare(nodes: number): Promise<void> {
    const refusal = whyNoOwnDisks()
    if (refusal !== undefined) throw new Error(`faults of machines cannot be played here: ${refusal}`)
    for (let index = 0; index < nodes; index += 1)
      this.#disks.push(await mountOwnDisks(join(this.#folder, `${index}`), DISK_BYTES))
  }

  launcher(index: number): readonly string[] {
    return this.#disks[index]?.launcher ?? []
  }

  /** Moves the data directories to the disks. */
  async moveIn(cluster: TestCluster): Promise<void> {
    await Promise.all(cluster.nodes.map((node) => node.kill('SIGTERM')))
    for (const [index, { data }] of this.#disks.entries()) {
      const dataDir = cluster.nodes[index]?.dataDir ?? ''
      cpSync(dataDir, data.path, { recursive: true })
      rmSync(dataDir, { recursive: true })
      symlinkSync(data.path, dataDir)
    }
    await heal(cluster)
  }

  /** Perhaps adds a fault that begins before the call and ends by itself. No node is killed at the same time. */
  disturb(cluster: TestCluster, given: Fault): Fault {
    const chance = this.#chance
    if (given.before || given.during || !isWhole(cluster) || !chance.happens(SHARE)) return given
    if (this.#round.length === 0)
      this.#round = MACHINE_FAULTS.flatMap((kind) => [false, true].map((isOnAll) => ({ kind, isOnAll })))
    const next = pick(chance, this.#round)
    this.#round = this.#round.filter((one) => one !== next)
    const { kind, isOnAll } = next
    const nodes = isOnAll ? cluster.nodes : [pick(chance, cluster.nodes)]
    const lastsMs = 2 ** chance.integer(9, 12)
    // The number of a fault's choices depends on timing, and must not change the choices of later faults.
    const { integer } = chanceFrom(chance.integer(0, 2 ** 31))
    const strikes: Promise<void>[] = []
    const begin = (node: TestNode): Promise<void> =>
      new Promise((resolve, reject) => {
        const machine = { node, disks: this.#disks[node.index] }
        const refusal = whyNoFault(kind, machine)
        if (refusal !== undefined) throw new Error(`${kind.name} cannot be played here: ${refusal}`)
        const hold = (): Promise<void> => {
          resolve()
          return pause(lastsMs)
        }
        const strike = strikeMachine(kind, machine, { integer, hold })
        strikes.push(strike)
        strike.catch(reject)
      })
    return {
      ...given,
      text: `${given.text}, ${kind.name} on ${nodes.map(({ index }) => `node ${index}`).join(', ')} for ${lastsMs} ms`,
      excuses: kind.needs === 'disks' ? ['DISK_FULL', 'SQLITE_FULL'] : [],
      before: () => Promise.all(nodes.map(begin)),
      during: () => Promise.all(strikes).then(() => heal(cluster)),
    }
  }

  async dispose(): Promise<void> {
    await Promise.all(this.#disks.flatMap(({ data, temporary }) => [data.unmount(), temporary.unmount()]))
    rmSync(this.#folder, { recursive: true, force: true })
  }
}
