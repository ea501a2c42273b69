import { type AcceptorMemory, compareBallots, type NodeMessageOf } from '@dbcluster/protocol'

/** What an acceptor has promised and accepted on whether a generation ends. */
export type EndState = NonNullable<AcceptorMemory['ending']>

/** The state after a proposal. A lower ballot and a repeated request for a promise return the same state. */
export const endStateAfter = (
  state: EndState | undefined,
  { ballot, step }: Pick<NodeMessageOf<'DATABASE_END_PROPOSE'>, 'ballot' | 'step'>,
): EndState => {
  const order = state === undefined ? 1 : compareBallots(ballot, state.promised)
  if (state !== undefined && (order < 0 || (order === 0 && (state.settled || step === 'promise')))) return state
  if (step === 'promise') return { ...state, promised: ballot, settled: false }
  return { promised: ballot, accepted: { ballot, ends: step === 'end' }, settled: step === 'kept' }
}

/** The highest promise and the highest vote of two states. */
export const joinEndStates = (a: EndState | undefined, b: EndState | undefined): EndState | undefined => {
  if (a === undefined || b === undefined) return a ?? b
  const later = (compareBallots(a.promised, b.promised) || Number(a.settled) - Number(b.settled)) >= 0 ? a : b
  const [accepted] = [a.accepted ?? [], b.accepted ?? []].flat().sort((x, y) => compareBallots(y.ballot, x.ballot))
  return { ...later, ...(accepted && { accepted }) }
}
