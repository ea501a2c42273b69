import type { ReplicaState } from '@dbcluster/protocol'

/** What a node has found out about the files of its replica. It is part of the replica's report. */
export type Findings = {
  readonly [K in 'content' | 'comparesAt' | 'damage' | 'differs' | 'disputes' | 'uncompared' | 'verified']?:
    | ReplicaState[K]
    | undefined
}

/** Drops the fields that are undefined. The schema of a report refuses them. */
export const withoutUndefined = <T extends object>(fields: T): { [K in keyof T]: Exclude<T[K], undefined> } =>
  Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined)) as never

/** The findings that outlast a new status within one run. Those of an awake replica end with its sleep. */
export const lastingFindings = (
  before: (Findings & Pick<ReplicaState, 'status'>) | undefined,
  status: ReplicaState['status'],
): Findings => {
  if (before === undefined || before.status === 'lost') return {}
  const { content, comparesAt, damage, differs, disputes, uncompared, verified } = before
  if (status === 'lost') return { damage }
  if ((status === 'stopped') !== (before.status === 'stopped')) return {}
  return {
    content,
    comparesAt,
    damage,
    differs,
    uncompared,
    verified,
    disputes: status === 'active' ? undefined : disputes,
  }
}
