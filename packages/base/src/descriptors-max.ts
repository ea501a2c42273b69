import { readFileSync } from 'node:fs'

/** This process's limit of file descriptors. Undefined except on Linux. */
export const descriptorsMax = (): number | undefined => {
  try {
    return Number(/^Max open files +(\d+)/m.exec(readFileSync('/proc/self/limits', 'utf8'))?.[1]) || undefined
  } catch {
    return undefined
  }
}
