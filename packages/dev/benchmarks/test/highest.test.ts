import { expect, test } from '@jest/globals'
import { nextRate, type Trial } from '../src/traffic/highest.js'

/** @returns the rate of each minute */
const search = (warmMinutes: number, fails: (rate: number, minute: number) => boolean): readonly number[] => {
  const trials: Trial[] = []
  for (let rate: number | undefined = 100; rate !== undefined; rate = nextRate(trials, warmMinutes))
    trials.push({ rate, failed: Number(fails(rate, trials.length)) })
  return trials.map(({ rate }) => rate)
}

const minutes = (count: number, rate: number): number[] => Array(count).fill(rate)

test('the search rises to the first failure, and ends after one minute to settle and ten without a failure', () => {
  expect(search(10, (rate, minute) => rate > 130 || minute === 3)).toEqual([100, 125, 156, ...minutes(11, 125)])
})

test('a late failure lowers the rate again', () => {
  const rates = search(10, (rate, minute) => rate > 130 || minute === 13)
  expect(rates).toEqual([100, 125, 156, ...minutes(11, 125), ...minutes(11, 100)])
})

test('the last ten minutes follow at least ten of warm-up', () => {
  expect(search(2, (rate) => rate >= 100)).toEqual([100, ...minutes(17, 80)])
})
