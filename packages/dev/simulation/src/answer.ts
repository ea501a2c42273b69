/** Stands for a promise in virtual time. Call `then` once: each call asks the question again. */
export class Answer<T> implements PromiseLike<T> {
  readonly #begin: (settle: (value: T) => void, fail: (error: Error) => void) => void

  /** An answer that takes no time. */
  static of<T>(value: T): Answer<T> {
    return new Answer((settle) => settle(value))
  }

  constructor(begin: (settle: (value: T) => void, fail: (error: Error) => void) => void) {
    this.#begin = begin
  }

  // biome-ignore lint/suspicious/noThenProperty: the coordinator waits for it as for a promise
  then<A = T, B = never>(
    onValue?: ((value: T) => A | PromiseLike<A>) | null,
    onError?: ((error: unknown) => B | PromiseLike<B>) | null,
  ): PromiseLike<A | B> {
    this.#begin(
      (value) => void onValue?.(value),
      (error) => void onError?.(error),
    )
    return new Answer<A | B>(() => undefined)
  }
}
