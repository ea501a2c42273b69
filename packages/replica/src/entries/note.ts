import type { RqliteStatement } from '@dbcluster/rqlite'

/*
 * A note is a comment in an entry of the Raft log. It names the callers, and the places of their statements among those of the node.
 * Notes are stored, so later releases must read this form: another one needs another number in the comment.
 */

/** The most characters of a statement that a history shows. */
export const SHOWN_SQL_MAX_CHARS = 4_000
/** Original texts in one note. Beyond this, a history shows further statements in their rewritten form. */
const TEXTS_MAX_CHARS = 64 * 1024

/** The statements of the node that end a request with writes. SQLite stores neither, and callers cannot send them. */
const CARRIER = 'PRAGMA (?:application_id=\\d+|foreign_keys=(?:ON|OFF))'
const WITHOUT_NOTE = new RegExp(`^${CARRIER}$`)
const WITH_NOTE = new RegExp(`^${CARRIER} /\\*dbcluster1 ([\\w-]+)\\*/$`)

/** One write of a caller in a request to rqlited. */
export interface NotedWrite {
  /** The index of the text that holds it. */
  readonly at: number
  /** The characters of that text before it. */
  readonly before: number
  /** The characters of that text after it. */
  readonly after: number
  readonly caller: string
  /** What the caller wrote, if the node has sent something else. One character more than {@link SHOWN_SQL_MAX_CHARS} shows a cut. */
  readonly written: string | undefined
  /** How many of the first arguments are the caller's. -1: they only fit the text that was sent. */
  readonly argumentCount: number
}

/** What a node says about a request that it has sent. */
export interface Note {
  /** The key of its outcome. */
  readonly id: string
  /** It is a transaction of several requests. If it fails, the node sends their statements again, one by one. */
  readonly isGroup: boolean
  readonly writes: readonly NotedWrite[]
}

/** Writes of one form at equal distances. Callers and texts are indexes into their lists, and -1 is no text. */
type Run = [count: number, step: number, before: number, after: number, caller: number, text: number, args: number]
type Stored = [id: string, isGroup: 0 | 1, callers: string[], texts: string[], runs: Run[]]

/**
 * Adds a note to the last statement of a request. It is in base64url, because a caller's name or text may hold the end of a comment.
 * @returns undefined if the last statement is not one of the node's own. A comment could change what another one stores or returns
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

/** The id of that note, from the last statement alone. */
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
      // Writes that share a text differ in their places.
      const isRepeated = step === 0 && made > 0
      if (caller === undefined || statements[at] === undefined || isRepeated) throw new RangeError('no such place')
      writes.push({ at, before, after, caller, written: texts[text], argumentCount })
    }
  }
  return { id, isGroup: isGroup === 1, writes }
}
