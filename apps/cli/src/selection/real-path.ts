import { lstatSync, readlinkSync, realpathSync } from 'node:fs'
import { dirname, resolve } from 'node:path'

/** The limit of Linux. Beyond it, the caller's next use of the path fails. */
const LINKS_MAX = 40

/** Follows symbolic links to the file that a path names. Unlike `realpath`, it also works if that file does not exist yet. */
export const realPathOf = (given: string): string => {
  let path = given
  for (let links = 0; links < LINKS_MAX && lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink(); links++)
    path = resolve(realpathSync(dirname(path)), readlinkSync(path))
  return path
}
