/** Finds the test files and divides them into jobs. A job is one jest process: `{ name, files }`, with files of one package. */
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { workspaceFolders } from '../bootstrap/install.mjs'
import { ROOT } from '../bootstrap/paths.mjs'

/** Larger groups save little more, and leave a processor idle at the end of a run. */
const GROUP_FILES_MAX = 16

const STARTS_CLUSTER = /startTestCluster/
/** A mocked module would stay mocked for the other files of a group, and concurrent tests would begin with the group. */
const DISTURBS_GROUP = /unstable_mockModule|test\.concurrent/

/** Every test file of the workspace. `file` starts at its package's `folder`, and `path` at the repository. */
export const findTestFiles = () =>
  workspaceFolders().flatMap((folder) => {
    const { name: packageName } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'))
    return ['src', 'test']
      .filter((top) => existsSync(join(folder, top)))
      .flatMap((top) => readdirSync(join(folder, top), { recursive: true }).map((file) => join(top, file)))
      .filter((file) => file.endsWith('.test.ts'))
      .sort()
      .map((file) => {
        const text = readFileSync(join(folder, file), 'utf8')
        const isLong = file.startsWith('test/long/')
        const startsCluster = packageName === '@dbcluster/acceptance' || STARTS_CLUSTER.test(text)
        const isAlone = isLong || startsCluster || DISTURBS_GROUP.test(text)
        return { packageName, folder, file, path: relative(ROOT, join(folder, file)), isLong, startsCluster, isAlone }
      })
  })

/** The job that runs one file. */
export const jobOfFile = (file) => ({ name: file.path, files: [file] })

/** Each long file is a job. The small files of a package form groups, because most take longer to load than to run. */
export const jobsOf = (testFiles) => {
  const groups = workspaceFolders().flatMap((folder) => {
    const files = testFiles.filter((file) => file.folder === folder && !file.isAlone)
    if (files.length === 1) return files.map(jobOfFile)
    const count = Math.ceil(files.length / GROUP_FILES_MAX)
    return Array.from({ length: count }, (_, group) => ({
      name: `${relative(ROOT, folder)}, group ${group + 1}`,
      files: files.filter((_, at) => at % count === group),
    }))
  })
  return [...testFiles.filter(({ isAlone }) => isAlone).map(jobOfFile), ...groups]
}
