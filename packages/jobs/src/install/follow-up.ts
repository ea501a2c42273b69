/* The steps of an install that come after the database exists. A failure of one does not fail the job, but becomes a note for the user. */
import { resumeKeys, type StoreComponents } from '@dbcluster/admin'
import { internalName, type SettingValues, toDbClusterError } from '@dbcluster/protocol'
import type { RequestContext } from '@dbcluster/replica'
import { quoteIdentifier } from '@dbcluster/sql'
import { runOwn, type TargetComponents } from './empty-target.js'

type FollowUpComponents = TargetComponents & Pick<StoreComponents, 'coordinator'>

/** What is left to do in a new database. */
export interface FollowUp {
  readonly database: string
  /** Indexes on computed values. The file may come from a SQLite that computes other entries, and rqlited cannot change such a row. */
  readonly indexes: readonly string[]
  readonly settings: SettingValues
  /** The lost network whose keys wait for this database. */
  readonly fromNetwork: string | undefined
}

interface Step {
  readonly what: string
  /** How the user does the step. */
  readonly hint: string
  run(): Promise<unknown>
}

/** The steps of one install. */
export interface FollowUpSteps {
  /** The notes of a job that is interrupted before the steps end. Jobs never resume, so the user must do them. */
  readonly leftUndone: readonly string[]
  /** @returns a note for each step that failed */
  run(): Promise<readonly string[]>
}

/** Plans the steps. */
export const planFollowUp = (node: FollowUpComponents, context: RequestContext, followUp: FollowUp): FollowUpSteps => {
  const steps = stepsOf(node, context, followUp)
  return {
    leftUndone: steps.map(({ what, hint }) => `The job was interrupted, and may have failed to ${what}. ${hint}`),
    run: async () => {
      const notes: string[] = []
      for (const { what, hint, run } of steps)
        await run().catch((error: unknown) =>
          notes.push(`Could not ${what}: ${toDbClusterError(error).message}. ${hint}`),
        )
      return notes
    },
  }
}

const stepsOf = (
  node: FollowUpComponents,
  context: RequestContext,
  { database, indexes, settings, fromNetwork }: FollowUp,
): readonly Step[] => {
  const { coordinator } = node
  const name = internalName(context.principal.app, database)
  const steps = indexes.map(quoteIdentifier).map((index): Step => {
    const statement = { sql: `REINDEX main.${index}` }
    return {
      what: `rebuild the index ${index}`,
      hint: `Run ${statement.sql}, because rqlited's SQLite may compute other entries`,
      run: async () => {
        const record = coordinator.database(name)
        return record && runOwn(node, context, { record, operation: { op: 'execute', database, statement } })
      },
    }
  })
  if (Object.keys(settings).length > 0) {
    steps.push({
      what: `restore ${Object.keys(settings).join(', ')}`,
      hint: `\`dbcluster db set ${name}\` shows and changes the settings`,
      run: () => coordinator.ask({ kind: 'changeSettings', name, change: settings }),
    })
  }
  if (fromNetwork !== undefined && fromNetwork !== coordinator.roster?.networkId) {
    steps.push({
      what: "activate the database's keys",
      hint: `Run \`dbcluster backup restore-all --network ${fromNetwork}\``,
      run: () => resumeKeys(node, name, fromNetwork),
    })
  }
  return steps
}
