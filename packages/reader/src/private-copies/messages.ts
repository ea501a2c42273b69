import type { JsonRows } from '@dbcluster/protocol'
import type { ReadStatement } from '../types.js'

/** The command-line argument that makes a reader process hold private copies. */
export const COPIES = 'copies'

/** The methods of the process that holds private copies. `copy` is a number that the parent chooses. */
export interface CopyMethods {
  /** @returns true. @throws when the database is too large */
  take(source: { readonly copy: number; readonly path: string; readonly foreignKeys: boolean }): boolean
  /** @returns the result of each statement. @throws when one fails */
  try(trial: { readonly copy: number; readonly statements: readonly ReadStatement[] }): readonly JsonRows[] | undefined
  drop(copy: number): void
}

/** The methods of its parent. */
export interface CopyParentMethods {
  /** The process has started and can respond in time. */
  ready(): void
}
