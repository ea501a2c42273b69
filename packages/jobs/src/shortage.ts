import type { ErrorBody } from '@dbcluster/protocol'

const lacks = (what: string): ErrorBody => ({
  code: 'OVERLOADED',
  message: `the node of this job lacks ${what}`,
  hint: 'try again; if the error stays, run `dbcluster doctor` on the nodes',
})

const DISK_FULL: ErrorBody = {
  code: 'DISK_FULL',
  message: 'the node of this job has no free disk space',
  hint: 'make room on its disk, and try again',
}

const SHORTAGES: ReadonlyMap<string | undefined, ErrorBody> = new Map([
  ['EMFILE', lacks('file descriptors')],
  ['ENFILE', lacks('file descriptors')],
  ['ENOMEM', lacks('memory')],
  ['ENOSPC', DISK_FULL],
  ['EDQUOT', DISK_FULL],
])

/** An error from a child process has lost its system code, but its message still begins with that code. */
const CODE_IN_MESSAGE = /^E[A-Z]+(?=: )/

/** Converts a system error about a lack of resources into a client error that reveals no path. Returns undefined for other errors. */
export const shortageOf = (error: unknown): ErrorBody | undefined => {
  if (typeof error !== 'object' || error === null) return undefined
  const { code, message, cause } = error as NodeJS.ErrnoException
  return SHORTAGES.get(code) ?? SHORTAGES.get(CODE_IN_MESSAGE.exec(message)?.[0]) ?? shortageOf(cause)
}
