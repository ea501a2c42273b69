/**
 * The first number after `latest` that is not taken; after the last one of the range comes its first. So a number that
 * became free is used again as late as possible.
 * @throws RangeError when all are taken
 */
export const nextFree = (
  { first, last }: { readonly first: number; readonly last: number },
  latest: number,
  taken: readonly number[],
): number => {
  const size = last - first + 1
  for (let step = 1; step <= size; step += 1) {
    const number = first + ((latest - first + step) % size)
    if (!taken.includes(number)) return number
  }
  throw new RangeError(`all numbers from ${first} to ${last} are taken`)
}
