import { withoutRewrites } from '../syntax/stored-form.js'
import { withoutGuards } from './guards.js'
import { restoreDefaults } from './marker.js'

/** The text of a definition as its owner wrote it, from the form that replicas store. */
export const originalDefinition = (sql: string): string => withoutRewrites(withoutGuards(restoreDefaults(sql)))
