import type { Client, Database } from '@dbcluster/client'
import type { Client as LibsqlClient } from '@libsql/client/http'
import type { Chance } from '../chance.js'
import type { State } from './state.js'

/** One row of the table of steps. */
export interface Step<Name extends string = string> {
  /** How often it is chosen, in relation to the others. */
  readonly weight: number
  /** Its dangerous neighbours. Usually one of them comes next, on the same database. */
  readonly next?: readonly Name[]
  /** Sends nothing. @returns undefined if the step does not fit the scene */
  plan(scene: Scene): Call | undefined
}

/** One name, and what the model knows about it. */
export interface Subject {
  readonly name: string
  /** Undefined: no database has the name. */
  readonly state: State | undefined
  /** Tells apart the lives of the name. It is the number of the step that began the last one. */
  readonly life: number
  /** The database that it was made from, unless it was replaced since. */
  readonly source?: Source | undefined
  /** Whether the name was erased, and has had no database since. */
  readonly erased?: 'yes' | 'perhaps' | undefined
  /** Whether the name has had an earlier life. */
  readonly isReused?: boolean
  /** The earlier lives of the name whose data began this one. They had the same owner. */
  readonly resumed?: readonly number[]
  /** Whether a sign-up has made it, and nothing has replaced it. */
  readonly isSignUp?: boolean
  /** Whether it has had a setting since its creation. A replacement keeps that. */
  readonly wasConfigured?: boolean
  /** Its states after earlier steps, the oldest first. */
  readonly past: readonly Moment[]
  /** The backups that steps have made of it. */
  readonly backups: Pick<Moment, 'at' | 'state' | 'life'>[]
}

/** One life of a name, from which data is copied. */
export interface Source {
  readonly name: string
  readonly life: number
  /** The copy is a sign-up. */
  readonly isTemplate?: boolean
}

/** A time between two steps, and the state of a database then. */
export interface Moment {
  readonly at: Date
  readonly state: State
  readonly life: number
  /** Tells apart the databases that have had one name. */
  readonly clusterId: string | undefined
}

/** The input of a plan: its database, and a second one for steps that need two. */
export interface Scene extends Subject {
  readonly other: Subject
  readonly chance: Chance
  /** The number of the step. It makes values unique. */
  readonly stamp: number
}

/** One call of an application, and what may come of it. */
export interface Call {
  /** For the list of steps that a failure prints. */
  readonly text?: string
  /** The only database that it may change. @default that of the scene */
  readonly target?: string
  /** If there is a code, the call must fail and change nothing. A code also stands for those that begin with it. */
  readonly refusals?: readonly (string | false | undefined)[]
  /** Codes with which it may fail, beside those of a disturbed cluster. */
  readonly excuses?: readonly string[]
  /** A success leaves one of these states. They are read after `send`. @default it changes nothing */
  readonly after?: readonly (State | undefined)[]
  /** Further states that an unknown outcome may leave. */
  readonly partly?: readonly State[]
  /** A success puts a new database in the target's place. */
  readonly installs?: boolean
  /** Where an install takes its data. */
  readonly source?: Source | undefined
  readonly signsUp?: boolean
  /** Whether an install ends the life of an existing target. @default it must not */
  readonly endsLife?: 'must' | 'may' | undefined
  send(clients: Clients): Promise<unknown>
}

/** Clients whose responses may get lost. `db` and `libsql` are for the database of the scene. */
export interface Clients {
  readonly client: Client
  readonly db: Database
  readonly libsql: LibsqlClient
}

/** Whether a step wakes the database that it makes. Steps with an odd number leave it asleep. */
export const wakes = ({ stamp }: Pick<Scene, 'stamp'>): boolean => stamp % 2 === 0

/** Whether a life of the subject's name had another owner than the present one. */
export const isOfOther = ({ life, resumed = [] }: Subject, other: number): boolean =>
  other !== life && !resumed.includes(other)
