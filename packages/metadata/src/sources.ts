/*
 * The databases that a record refers to. A name can pass to another customer, so each reference also has a generation, which shows the life.
 */
import type { DatabaseRecord } from '@dbcluster/protocol'
import { isOfLife } from '@dbcluster/protocol'
import { templateOf } from './schema-stamp.js'
import { branchPointsOf } from './upgrader.js'

/** One of the templates of a database. */
export interface Template {
  readonly database: string
  /** Undefined if it was deleted. */
  readonly record: DatabaseRecord | undefined
}

/** Templates beyond this many steps are not compared. */
const TEMPLATES_MAX = 8

/** Whether `copy` is known to stem from an earlier database of the name that `present` has now. */
export const stemsFromEarlier = (copy: DatabaseRecord, present: DatabaseRecord): boolean => {
  const name = present.name.slice(present.name.indexOf('_') + 1)
  return branchPointsOf(copy).some((point) => point.database === name && !isOfLife(present, point))
}

/**
 * The template of a database, then the template of that one, and so on. A later database of a template's name does not count.
 * @param find finds a living database of the same app
 */
export const templatesOf = (
  first: DatabaseRecord,
  find: (database: string) => DatabaseRecord | undefined,
): readonly Template[] => {
  const templates: Template[] = []
  for (let at: DatabaseRecord | undefined = first; at !== undefined && templates.length < TEMPLATES_MAX; ) {
    const database = templateOf(at)
    if (database === undefined || templates.some((one) => one.database === database)) break
    const found = find(database)
    // Without a generation, the template is the first life whose end the nodes have recorded.
    const generation: number | undefined = templateGenerationOf(at) ?? (found?.lifeEnd?.generation || undefined)
    at = found && (generation === undefined || isOfLife(found, { generation })) ? found : undefined
    templates.push({ database, record: at })
  }
  return templates
}

/** A generation that the template of a database had. A copy that has lost its label has its source as its template. */
export const templateGenerationOf = (record: DatabaseRecord): number | undefined => {
  const template = templateOf(record)
  return (
    record.decree.templateGeneration ?? branchPointsOf(record).find(({ database }) => database === template)?.generation
  )
}
