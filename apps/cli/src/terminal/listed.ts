import { withoutControls } from './text-width.js'

/** The most names that one line shows. `--json` prints all. */
const SHOWN_NAMES = 10

/** The first names of a list, safe for a terminal. */
export const listed = (names: readonly string[]): string => {
  const more = names.length > SHOWN_NAMES ? ` and ${(names.length - SHOWN_NAMES).toLocaleString('en-US')} more` : ''
  return withoutControls(names.slice(0, SHOWN_NAMES).join(', ')) + more
}
