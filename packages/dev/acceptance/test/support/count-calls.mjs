/** A node loads this with `--import`. Each SIGURG writes the calls of each function since the last one, without its own and those of Node.js. */
import { renameSync, writeFileSync } from 'node:fs'
import { Session } from 'node:inspector/promises'

const file = new URL(import.meta.url).searchParams.get('file')
const session = new Session()
session.connect()
await session.post('Profiler.enable')
await session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: false })

process.on('SIGURG', async () => {
  const { result } = await session.post('Profiler.takePreciseCoverage')
  const counted = result.filter(({ url }) => !url.startsWith('node:') && url !== import.meta.url)
  const functions = counted.flatMap(({ functions }) => functions)
  writeFileSync(
    `${file}.new`,
    JSON.stringify(functions.map(({ functionName, ranges }) => [functionName, ranges[0].count])),
  )
  renameSync(`${file}.new`, file)
})
