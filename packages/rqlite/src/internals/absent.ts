/** Errors that say nothing about the file. */
const OWN_SHORTAGES: ReadonlySet<string | undefined> = new Set(['EMFILE', 'ENFILE', 'ENOMEM'])

/**
 * Takes a failed read for a missing file. After a wrong guess, a node would give a sound replica up, or start a second process on it.
 * @throws the error, if this process lacks descriptors or memory
 */
export const absent = (error: unknown): undefined => {
  if (OWN_SHORTAGES.has((error as NodeJS.ErrnoException).code)) throw error
  return undefined
}
