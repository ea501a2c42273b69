import type { Principal } from '@dbcluster/protocol'

/** Whose share something counts for. */
export interface Holder {
  readonly app: string
  /** Has a share of its own within that of the app: a database, or the admins. Absent: it may use all that the app may. */
  readonly part?: string | undefined
}

/** A pool, and what a holder has of it. */
export interface Usage {
  readonly size: number
  /** A fixed share for each app. @default half of what the other apps leave */
  readonly perApp?: number | undefined
  readonly free: number
  readonly ofApp: number
  /** 0 without a part. */
  readonly ofPart: number
}

/** The part of the credentials that manage a whole app. No database has this name. */
const ADMINS = '*'
/** Admins get this much of a pool even if their app has used up its share. */
const ADMINS_FRACTION = 1 / 32

/** All keys and tokens for one database are one holder. A credential for several databases is another one. */
export const holderOf = ({
  app,
  scope,
  subject,
  databases,
}: Pick<Principal, 'app' | 'scope' | 'subject' | 'databases'>): Holder => {
  if (databases !== undefined) return { app, part: databases.length === 1 ? databases[0] : `/${subject}` }
  return scope === 'admin' ? { app, part: ADMINS } : { app }
}

/**
 * Whether a holder gets more of a pool. An app does while it holds less than is free. So one app alone takes half of the pool, the next
 * one half of the rest, and some is always left for another. Its databases divide the app's share by the same rule.
 */
export const hasShare = ({ part }: Pick<Holder, 'part'>, { size, perApp, free, ofApp, ofPart }: Usage): boolean => {
  const leftForApp = perApp === undefined ? (free - ofApp) / 2 : Math.min(perApp - ofApp, free)
  if (part !== ADMINS) return ofPart < leftForApp
  return leftForApp > 0 || ofPart < Math.min(size * ADMINS_FRACTION, free)
}

/** For the error after a refusal: whose share is used up, and how much that is. */
export const usedUp = ({ part }: Holder, { ofApp, ofPart }: Usage): { of: 'database' | 'app'; held: number } =>
  ofPart > 0 && part !== ADMINS ? { of: 'database', held: ofPart } : { of: 'app', held: ofApp }

/** A pool of transactions, requests or bytes that apps and their databases share, by the rule of {@link hasShare}. */
export class Shares {
  /** By app, and by app and part. */
  readonly #held = new Map<string, number>()
  readonly #size: number
  #free: number

  constructor(size: number) {
    this.#size = size
    this.#free = size
  }

  /** @returns a function that gives the amount back, once; undefined if the holder has used up its share */
  take(holder: Holder, amount = 1): (() => void) | undefined {
    if (amount > this.#free || !hasShare(holder, this.#usageOf(holder))) return undefined
    this.#add(holder, amount)
    let isHeld = true
    return () => {
      if (isHeld) this.#add(holder, -amount)
      isHeld = false
    }
  }

  /** See {@link usedUp}. */
  usedUp(holder: Holder): ReturnType<typeof usedUp> {
    return usedUp(holder, this.#usageOf(holder))
  }

  #usageOf({ app, part }: Holder): Usage {
    const ofPart = part === undefined ? 0 : (this.#held.get(`${app} ${part}`) ?? 0)
    return { size: this.#size, free: this.#free, ofApp: this.#held.get(app) ?? 0, ofPart }
  }

  #add({ app, part }: Holder, amount: number): void {
    this.#free -= amount
    this.#count(app, amount)
    if (part !== undefined) this.#count(`${app} ${part}`, amount)
  }

  #count(key: string, amount: number): void {
    const held = (this.#held.get(key) ?? 0) + amount
    if (held === 0) this.#held.delete(key)
    else this.#held.set(key, held)
  }
}
