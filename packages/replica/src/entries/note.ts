import type { RqliteStatement } from '@dbcluster/rqlite'

/*
 * A note is an SQL comment in an entry of the Raft log. It names the callers, and says where their statements are in the entry.
 * Notes are stored, so later releases must read this format. A new format needs a new number after `dbcluster` in the comment.
 */

/** The most characters of a statement that a history shows. */
export const SHOWN_SQL_MAX_CHARS = 4_000
/** The most characters of original SQL in one note. The history shows further statements in their rewritten form. */
const TEXTS_MAX_CHARS = 64 * 1024

/** A note is attached to one of these PRAGMAs, with which the node ends each write request. SQLite never stores their text, and callers cannot send them. */
const CARRIER = 'PRAGMA (?:application_id=\\d+|foreign_keys=(?:ON|OFF))'
const WITHOUT_NOTE = new RegExp(`^${CARRIER}$`)
const WITH_NOTE = new RegExp(`^${CARRIER} /\\*dbcluster1 ([\\w-]+)\\*/$`)

/** One write of a caller in a request to rqlited. */
export interface NotedWrite {
  /** The index of the SQL text that contains the write. */
  readonly at: number
  /** The number of characters before the write in its SQL text. */
  readonly before: number
  /** The number of characters after the write in its SQL text. */
  readonly after: number
  readonly caller: string
  /** The caller's original SQL, if the node has rewritten it. A text longer than {@link SHOWN_SQL_MAX_CHARS} was truncated. */
  readonly written: string | undefined
  /** How many of the leading arguments came from the caller; -1 if the arguments fit only the rewritten SQL. */
  readonly argumentCount: number
}

/** What a node says about a request that it has sent. */
export interface Note {
  /** The node remembers the outcome of the request under this id. */
  readonly id: string
  /** Whether several requests share this transaction. If the transaction fails, the node sends their statements again, one by one. */
  readonly isGroup: boolean
  readonly writes: readonly NotedWrite[]
}

/** Run-length encoding of `count` similar writes that are `step` statements apart. `caller` and `text` are list indexes; a `text` of -1 means none. */
type Run = [count: number, step: number, before: number, after: number, caller: number, text: number, args: number]
type Stored = [id: string, isGroup: 0 | 1, callers: string[], texts: string[], runs: Run[]]

/**
 * Appends a note to the last statement of a request. The note is in base64url, because a caller's name or SQL could otherwise close the comment.
 * @returns undefined if the last statement is a caller's. A comment could change what that statement stores or returns
 */
export const withNote = (
  statements: readonly RqliteStatement[],
  note: Note,
): readonly RqliteStatement[] | undefined => {
  const last = statements.at(-1)?.sql ?? ''
  if (!WITHOUT_NOTE.test(last)) return undefined
  const text = Buffer.from(JSON.stringify(pack(note))).toString('base64url')
  return [...statements.slice(0, -1), { sql: `${last} /*dbcluster1 ${text}*/` }]
}

/** The note of a request. Undefined if it has none, or if it is unreadable. */
export const noteIn = (statements: readonly { readonly sql: string }[]): Note | undefined =>
  readNote(statements.at(-1)?.sql, (stored) => unpack(stored, statements))

/** The id of a request's note, read from the request's last statement. */
export const noteIdIn = (sql: string | undefined): string | undefined => readNote(sql, ([id]) => id)

const readNote = <T>(sql: string | undefined, read: (stored: Stored) => T): T | undefined => {
  const text = WITH_NOTE.exec(sql ?? '')?.[1]
  if (text === undefined) return undefined
  try {
    return read(JSON.parse(Buffer.from(text, 'base64url').toString()) as Stored)
  } catch {
    return undefined
  }
}

const pack = ({ id, isGroup, writes }: Note): Stored => {
  const callers = new Map<string, number>()
  const texts = new Map<string, number>()
  const runs: Run[] = []
  let chars = 0
  let previousAt = 0
  for (const { at, before, after, caller, written, argumentCount } of writes) {
    if (!callers.has(caller)) callers.set(caller, callers.size)
    if (written !== undefined && !texts.has(written) && chars + written.length <= TEXTS_MAX_CHARS) {
      texts.set(written, texts.size)
      chars += written.length
    }
    const text = written === undefined ? -1 : (texts.get(written) ?? -1)
    const run: Run = [1, at - previousAt, before, after, callers.get(caller) ?? 0, text, argumentCount]
    const last = runs.at(-1)
    if (last?.every((value, field) => field === 0 || value === run[field])) last[0] += 1
    else runs.push(run)
    previousAt = at
  }
  return [id, isGroup ? 1 : 0, [...callers.keys()], [...texts.keys()], runs]
}

/** @throws Error if the note does not fit the statements */
const unpack = ([id, isGroup, callers, texts, runs]: Stored, statements: readonly unknown[]): Note => {
  if (![id, ...callers, ...texts].every((text) => typeof text === 'string')) throw new TypeError('not a text')
  const writes: NotedWrite[] = []
  let at = 0
  for (const [count, step, before, after, callerAt, text, argumentCount] of runs) {
    for (let made = 0; made < count; made += 1) {
      at += step
      const caller = callers[callerAt]
      // Two writes in the same SQL text cannot have the same offsets.
      const isRepeated = step === 0 && made > 0
      if (caller === undefined || statements[at] === undefined || isRepeated) throw new RangeError('no such place')
      writes.push({ at, before, after, caller, written: texts[text], argumentCount })
    }
  }
  return { id, isGroup: isGroup === 1, writes }
}
