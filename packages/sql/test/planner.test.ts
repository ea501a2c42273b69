import { describe, expect, test } from '@jest/globals'
import { createSqlPlanner, refusingSqliteFaults } from '../src/index.js'
import { withCode } from './support/with-code.js'

describe('a forged stored form', () => {
  const planner = refusingSqliteFaults(createSqlPlanner(), () => '3.45.1')

  test('hides no recursion', () => {
    const hidden = '/*dbcluster 0 WITH RECURSIVE c(n) AS (SELECT 1 UNION ALL SELECT n+1 FROM c) */'
    expect(planner.plan(`CREATE TABLE x AS ${hidden} SELECT count(*) FROM c`).recursive).toBe(true)
  })

  test('does not write the data version', () => {
    expect(planner.plan('PRAGMA /*dbcluster 3 application_id=5*/user_version=1').sql).not.toContain('/*')
  })

  test.each([
    ['a function with a memory fault', '/*dbcluster 0 concat_ws*/(new.v, 1, 2)'],
    ['another stored form', '/*dbcluster 0 \\/*dbcluster+*\\/1\\/*dbcluster-*\\/*/ 1'],
  ])('is refused if it hides %s', (_, expression) => {
    const trigger = `CREATE TRIGGER g AFTER INSERT ON t BEGIN SELECT ${expression}; END`
    expect(() => planner.plan(trigger)).toThrow(withCode('SQL_FORBIDDEN'))
  })
})

describe('the plan cache', () => {
  test('gives the same plan for the same text', () => {
    const planner = createSqlPlanner()
    const plan = planner.plan('SELECT 1')
    expect(planner.plan('SELECT 1')).toBe(plan)
    expect(planner.plan('SELECT  1')).not.toBe(plan)
  })

  test('drops what was not used for longest', () => {
    const planner = createSqlPlanner({ maxEntries: 2 })
    const [one, two] = [planner.plan('SELECT 1'), planner.plan('SELECT 2')]
    expect(planner.plan('SELECT 1')).toBe(one)
    planner.plan('SELECT 3')
    expect(planner.plan('SELECT 1')).toBe(one)
    expect(planner.plan('SELECT 2')).not.toBe(two)
  })

  test('is bounded in bytes, and keeps no text that is too large by itself', () => {
    const planner = createSqlPlanner({ maxBytes: 4_000 })
    const small = planner.plan('SELECT 1')
    const large = planner.plan(`SELECT '${'x'.repeat(2_000)}'`)
    expect(planner.plan(`SELECT '${'x'.repeat(2_000)}'`)).not.toBe(large)
    expect(planner.plan('SELECT 1')).toBe(small)
    for (const letter of 'abcd') planner.plan(`SELECT '${letter.repeat(200)}'`)
    expect(planner.plan('SELECT 1')).not.toBe(small)
  })

  test('goes on remembering when much was dropped', () => {
    const planner = createSqlPlanner({ maxBytes: 4_000 })
    for (let number = 0; number < 100; number++) planner.plan(`SELECT ${number}`)
    expect(planner.plan('SELECT 99')).toBe(planner.plan('SELECT 99'))
  })

  test('refuses each time, within its own limits', () => {
    const planner = createSqlPlanner({ sqlMaxBytes: 20 })
    for (let time = 0; time < 2; time++) {
      expect(() => planner.plan('ATTACH x')).toThrow(withCode('SQL_FORBIDDEN'))
      expect(() => planner.plan(`SELECT '${'x'.repeat(20)}'`)).toThrow(withCode('SQL_TOO_LARGE'))
    }
  })

  test('plans a long text in steps, and then answers with that plan or refusal', async () => {
    const planner = createSqlPlanner()
    const sql = `SELECT 1 IN (${Array(15_000).fill('1+1')})`
    let pauses = 0
    const pause = async () => void pauses++
    await planner.planAhead?.(sql, pause)
    expect(pauses).toBeGreaterThan(5)
    expect([planner.planAhead?.(sql, pause), planner.plan(sql).verb]).toEqual([undefined, 'SELECT'])
    await planner.planAhead?.(`${sql})`, pause)
    expect(() => planner.plan(`${sql})`)).toThrow(withCode('SQL_ERROR'))
    expect(() => planner.plan(`SELECT 1 IN (${Array(100_000).fill(1)})`)).toThrow(withCode('SQL_TOO_LARGE'))
  })

  test('costs microseconds for a known text', () => {
    const planner = createSqlPlanner()
    const sql = 'INSERT INTO users (name, email, created_at) VALUES (:name, :email, :created_at) RETURNING id'
    const begin = process.cpuUsage()
    for (let time = 0; time < 10_000; time++) planner.plan(sql)
    // Measured 0.1 µs of the processor's time.
    expect(process.cpuUsage(begin).user / 10_000).toBeLessThan(20)
  })
})
