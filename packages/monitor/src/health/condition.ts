import type { Problem } from '@dbcluster/protocol'
import type { NodeNames, Situation, Vitals } from './situation.js'

/** One case in which a condition holds. */
export interface Finding {
  /** Peer id of the node that it is about. A condition has at most one finding for each node, or one for the network. */
  readonly node?: string
  /** Names of the databases that it is about. */
  readonly databases?: readonly string[]
  /** A clause for the overview's sentence. Absent: the counts of databases say it. */
  readonly headline?: string
  readonly summary: string
  readonly nextStep: string
}

/** Something that can be wrong. Each has a rule of the same name in `configs/prometheus/alerts.yml`. */
export interface Condition {
  readonly name: string
  readonly severity: Problem['severity']
  /** The number that its rule compares with. */
  readonly threshold: number
  /** `for` of its rule. */
  readonly forMs: number
  /** How long it must hold before the webhook is called. @default forMs */
  readonly webhookAfterMs?: number
  /** The next step for an application. Absent: only operators see the condition. */
  readonly appStep?: string
  find(situation: Situation): readonly Finding[]
  /** Whether it may hold although nothing is found, because a node is silent. The webhook then reports no end. */
  isHidden?(situation: Situation, node: string | undefined): boolean
  /** What the webhook says when it is over. @param node the node's name, if it was about one */
  ended(node: string): string
}

/** Whether a node has sent no report. */
export const isSilent = ({ members }: Situation, node: string | undefined): boolean =>
  members.some(({ peerId, vitals }) => peerId === node && vitals === undefined)

/** The reports of all nodes that have sent one. */
export const measured = ({ members }: Situation): readonly (Vitals & { readonly node: string })[] =>
  members.flatMap(({ peerId, vitals }) => (vitals === undefined ? [] : [{ node: peerId, ...vitals }]))

/** The part of a condition that judges each node by its own report. A silent node hides it. */
export const ofEachNode = (
  find: (vitals: Vitals, node: Record<keyof NodeNames, string>) => Finding | undefined,
): Pick<Condition, 'find' | 'isHidden'> => ({
  find: (situation) =>
    measured(situation).flatMap(({ node, ...vitals }) => {
      const finding = find(vitals, { label: situation.names.label(node), argument: situation.names.argument(node) })
      return finding === undefined ? [] : { node, ...finding }
    }),
  isHidden: isSilent,
})
