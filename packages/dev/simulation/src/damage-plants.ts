import type { CoordinatorEvent } from '@dbcluster/coordinator'
import type { Sabotage } from './sabotage.js'

type Answered = Extract<CoordinatorEvent, { type: 'answered' }>

/** Replaces the host's answers to one question. */
const answerInstead = (type: Answered['question']['type'], change: (event: Answered) => unknown): Sabotage => ({
  events: (_node, event) => [
    event.type === 'answered' && event.question.type === type
      ? ({ ...event, answer: change(event) } as Answered)
      : event,
  ],
})

/** Faults that `flipped-bits` must find, each with the promise that it breaks. */
export const DAMAGE_FAULTS: readonly { readonly name: string; readonly breaks: string; readonly sabotage: Sabotage }[] =
  [
    {
      name: 'a node overlooks the damage that its host has found',
      breaks: 'I17 spreads',
      sabotage: answerInstead('verifyReplica', ({ answer }) => answer && {}),
    },
    {
      name: 'all rows have the same hash',
      breaks: 'I17 ',
      sabotage: answerInstead('hashContent', ({ answer }) =>
        answer instanceof Object && 'hash' in answer ? { ...answer, hash: '0'.repeat(64) } : answer,
      ),
    },
    {
      name: 'a replica that has mended a twin is given up',
      breaks: 'I5 sound',
      sabotage: answerInstead('verifyReplica', ({ answer }) =>
        answer instanceof Object && 'mended' in answer ? { damage: { kind: 'twins', finding: answer.mended } } : answer,
      ),
    },
  ]
