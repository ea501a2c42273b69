import { execFileSync } from 'node:child_process'
import { describe, expect, it } from '@jest/globals'
import { manyReport } from '../src/many/many-report.js'
import { treeUsage } from '../src/processor-time.js'
import { type CostPart, sizeConfig } from '../src/size/options.js'
import { type CostRow, costResults, costsReport } from '../src/size/size-report.js'

const SIZES = [1, 200]

/** @param costs a text is a failure */
const rowOf = (part: CostPart, costs: readonly (number | string)[]): CostRow => ({
  part,
  title: part,
  cells: costs.map((cost) => ({
    title: part,
    failure: typeof cost === 'string' ? cost : undefined,
    median: () => Number(cost),
  })),
})

describe('the benchmark of sizes', () => {
  it('compares the largest size with the smallest and with a write by key, but not for wakes', () => {
    const rows = [rowOf('key', [2, 3]), rowOf('correlated', [6, 9]), rowOf('wake', [1, 200])]
    const report = manyReport(costResults(rows, SIZES))
    expect(report).toMatch(/correlated: 200 MB to 1 MB .* 1\.50 .* met/)
    expect(report).toMatch(/correlated, to a write by key .* 3\.00 .* missed/)
    expect(report).not.toContain('wake')
  })

  it('reports a failed cell beside the others', () => {
    const rows = [rowOf('open', [5, 'expired'])]
    expect(costsReport(rows, SIZES)).toMatch(/5\.00 \| failed \|\n\n- Failed: open: expired/)
    expect(costResults(rows, SIZES)).toMatchObject([{ failure: 'expired' }])
  })

  it('lets other options override --quick', () => {
    expect(sizeConfig(3, { quick: true, megabytes: '200,3,3' })).toMatchObject({ runs: 1, megabytes: [3, 200] })
    expect(sizeConfig(5, { quick: true, runs: '5' }).runs).toBe(5)
  })

  it.each([{ parts: 'keys' }, { parts: 'against' }, { megabytes: '1,' }, { against: 'missing' }])(
    'refuses %j',
    (values) => {
      expect(() => sizeConfig(3, values)).toThrow(/--\w+ /)
    },
  )

  if (process.platform === 'linux')
    it('counts the processor time of a child that has exited', () => {
      const before = treeUsage(process.pid).processorMs
      execFileSync(process.execPath, ['-e', 'while (process.cpuUsage().user < 300_000);'])
      expect(treeUsage(process.pid).processorMs - before).toBeGreaterThan(250)
    })
})
