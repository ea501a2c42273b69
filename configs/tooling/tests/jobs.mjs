/** Finds the test files and divides them into jobs. A job is one jest process: `{ name, folder, files }`, with files relative to the folder. */
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { workspaceFolders } from '../bootstrap/install.mjs'
import { ROOT } from '../bootstrap/paths.mjs'

/** Larger groups save little more, and leave a processor idle at the end of a run. */
const GROUP_FILES_MAX = 16

/** A mocked module would stay mocked for the other files of a group. A file with a cluster takes long enough by itself. */
const NEEDS_OWN_PROCESS = /unstable_mockModule|startTestCluster|test\.concurrent/

/** Every test file of the workspace. `script` names its npm script, and `path` starts at the repository. */
export const findTestFiles = () =>
  workspaceFolders().flatMap((folder) => {
    const { name: packageName } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'))
    return ['src', 'test']
      .filter((top) => existsSync(join(folder, top)))
      .flatMap((top) => readdirSync(join(folder, top), { recursive: true }).map((file) => join(top, file)))
      .filter((file) => file.endsWith('.test.ts'))
      .sort()
      .map((file) => {
        const script = file.startsWith('test/long/') ? 'test:long' : 'test'
        return { packageName, folder, file, script, path: relative(ROOT, join(folder, file)) }
      })
  })

/** The job that runs one file. */
export const jobOfFile = ({ folder, file }) => ({ name: relative(ROOT, join(folder, file)), folder, files: [file] })

/** Each long file is a job. The quick files of a package form groups, because most take longer to load than to run. */
export const jobsOf = (testFiles) => {
  const single = testFiles.filter(
    ({ script, path }) => script === 'test:long' || NEEDS_OWN_PROCESS.test(readFileSync(join(ROOT, path), 'utf8')),
  )
  const groups = workspaceFolders().flatMap((folder) => {
    const files = testFiles.filter((one) => one.folder === folder && !single.includes(one)).map(({ file }) => file)
    if (files.length === 1) return [jobOfFile({ folder, file: files[0] })]
    const count = Math.ceil(files.length / GROUP_FILES_MAX)
    return Array.from({ length: count }, (_, group) => ({
      name: `${relative(ROOT, folder)}, group ${group + 1}`,
      folder,
      files: files.filter((_, at) => at % count === group),
    }))
  })
  return [...single.map(jobOfFile), ...groups]
}
