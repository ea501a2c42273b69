import { describe, expect, jest, test } from '@jest/globals'
import { ProgressLine } from '../src/terminal/progress-line.js'

/** A terminal that keeps its last line, or a file that must get nothing. */
const streamOf = (isTTY: boolean) => {
  const lines: string[] = []
  const write = (text: string): boolean => {
    lines.push(text.split('\u001b[K').at(-1) ?? '')
    return true
  }
  return { lines, stream: { isTTY, write } as unknown as NodeJS.WriteStream }
}

describe('the line of progress', () => {
  test('tells the phase, how much of it is done where that is known, and how long it lasts', () => {
    const now = jest.spyOn(performance, 'now')
    const { lines, stream } = streamOf(true)
    const progress = new ProgressLine(stream)
    const show = (atMs: number, phase: string, bytes: number | null, share?: number): void => {
      now.mockReturnValue(atMs)
      progress.showStatus('users', { phase, bytes, ...(share === undefined ? {} : { progress: share }) })
    }
    show(1_000, 'sending', 1_200_000, 0.029)
    show(3_000, 'sending', 40_000_000, 1)
    show(3_100, 'checking', null)
    show(15_200, 'checking', null)
    progress.clear()
    now.mockRestore()
    expect(lines).toEqual([
      'users: sending 1.2 MB, 2 %, 0 s',
      'users: sending 40 MB, 100 %, 2 s',
      'users: checking, 0 s',
      'users: checking, 12 s',
      '',
    ])
  })

  test('writes nothing where there is no terminal', () => {
    const { lines, stream } = streamOf(false)
    const progress = new ProgressLine(stream)
    progress.showStatus('users', { phase: 'sending', bytes: 1 })
    progress.clear()
    expect(lines).toEqual([])
  })
})
