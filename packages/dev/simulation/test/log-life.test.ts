import { expect, test } from '@jest/globals'
import { createSimulator } from '../src/index.js'
import { logEnds, logStays } from '../src/scenarios/log-life.js'

test.each([logStays, logEnds])('$name: $about', (scenario) => {
  expect(createSimulator()(scenario, 1).violation).toBeUndefined()
})
