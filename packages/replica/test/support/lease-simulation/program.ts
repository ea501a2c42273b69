import { execFile } from 'node:child_process'
import { readFileSync, rmSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { buildProgram } from '@dbcluster/reader/test-program'

const MAIN = `import { simulate } from './test/support/lease-simulation/simulate.js'
process.stdout.write(await simulate(Number(process.argv[2]), Number(process.argv[3])))`

/** The simulation and the product's leases as one program, whose text a test may change. It is several times faster outside jest. */
export const simulationProgram = (): string => {
  const path = buildProgram('lease-simulation', fileURLToPath(new URL('../../..', import.meta.url)), MAIN)
  const text = readFileSync(path, 'utf8')
  rmSync(path)
  return text
}

/** Replaces a piece of code that occurs once. The bundler may have put numbers after its names. */
export const changed = (program: string, code: string, replacement: string): string => {
  const literal = code.replaceAll(/[^\w ]/g, '\\$&')
  const parts = program.split(new RegExp(literal.replaceAll(/[a-z]\b/g, '$&\\d*').replaceAll(' ', '\\s+')))
  if (parts.length !== 2) throw new Error(`${code} occurs ${parts.length - 1} times`)
  return parts.join(replacement)
}

/** @returns the first finding, or `clean` */
export const runSeeds = (program: string, firstSeed: number, seeds: number): Promise<string> =>
  new Promise((resolve, reject) => {
    const args = ['--input-type=module', '-', String(firstSeed), String(seeds)]
    execFile(process.execPath, args, (error, stdout) => (error ? reject(error) : resolve(stdout))).stdin?.end(program)
  })
