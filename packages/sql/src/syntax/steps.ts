/** Work that yields between its steps, so that a long text need not hold the event loop. */
export type Steps<Result> = Generator<undefined, Result, undefined>

/** Runs all steps now. */
export const atOnce = <Result>(steps: Steps<Result>): Result => {
  for (;;) {
    const step = steps.next()
    if (step.done === true) return step.value
  }
}

/** Runs the steps with a pause before each. */
export const withPauses = async <Result>(steps: Steps<Result>, pause: () => Promise<void>): Promise<Result> => {
  for (;;) {
    await pause()
    const step = steps.next()
    if (step.done === true) return step.value
  }
}
