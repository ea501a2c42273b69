import { Session } from 'node:inspector/promises'
import { serveFile } from './served-file.js'

/** Serves a file, and sends its URL. Each message then gets the calls of each function since the last one, without those of Node.js. */
export const serveCounted = async (): Promise<void> => {
  const session = new Session()
  session.connect()
  await session.post('Profiler.enable')
  await session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: false })
  const sendCounts = async (): Promise<void> => {
    const { result } = await session.post('Profiler.takePreciseCoverage')
    const functions = result.flatMap(({ url, functions }) => (url.startsWith('node:') ? [] : functions))
    process.send?.(functions.map(({ ranges }) => ranges[0]?.count ?? 0))
  }
  const { url, stop } = await serveFile('unused', 1_000)
  process.on('message', () => void sendCounts())
  process.on('disconnect', () => void stop().then(() => process.exit()))
  process.send?.(url)
}
