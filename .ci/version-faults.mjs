/** Compares the version of the packages with the levels and the changelog. */
import { LAST_RELEASE } from './surface/promise.mjs'

const LEVELS = 'packages/protocol/src/levels.ts'

/** The level and its first release, for each row of a table of levels. */
const levelsIn = (text) => [...text.matchAll(/^ \* \| (\d+) \| (\d+\.\d+\.\d+) \|/gm)].map((row) => row.slice(1))

const isBefore = (a, b) => a.localeCompare(b, 'en', { numeric: true }) < 0

/**
 * @param texts the tracked files, by path
 * @param packages all of the workspace
 * @returns a sentence for each disagreement
 */
export const versionFaults = (texts, packages) => {
  const { version } = JSON.parse(texts.get('package.json'))
  const coming = version.replace(/-dev$/, '')
  const released = [...texts.get('CHANGELOG.md').matchAll(/^## (\d\S*)$/gm)].map(([, one]) => one)
  const levels = levelsIn(texts.get(LEVELS))
  const [level, first] = levels.at(-1)
  const rules = [
    ...packages.map(({ folder, manifest }) => [
      manifest.version === version,
      `${folder} must have the version ${version}`,
    ]),
    // A range takes a version with -dev only if it names it.
    ...packages.flatMap(({ folder, manifest }) =>
      Object.entries(manifest.peerDependencies ?? {}).map(([name, range]) => [
        coming === version || !range.startsWith('workspace:>') || range.endsWith(` || ${version}`),
        `${folder}: the range of ${name} must end in "|| ${version}"`,
      ]),
    ),
    coming === version
      ? [released[0] === version, `CHANGELOG.md must begin with ${version}, or the version must end in -dev`]
      : [isBefore(released[0], coming), `${released[0]} is released, so the version must be above ${version}`],
    [texts.get(LEVELS).includes(`const LEVEL = ${level}\n`), `${LEVELS}: the table must end with the row of LEVEL`],
    [!isBefore(coming, first), `level ${level} comes with ${first}, so the version must be ${first}-dev`],
    ...levels
      .slice(1)
      .map(([number, release], at) => [
        isBefore(levels[at][1], release) && [coming, ...released].includes(release),
        `level ${number} needs a release of its own, in CHANGELOG.md or as the next version; it has ${release}`,
      ]),
    [
      texts.get('docs/upgrading.md').includes(`${first} has level ${level}`),
      `docs/upgrading.md must say that ${first} has level ${level}`,
    ],
    [texts.get('README.md').includes(`release is ${released[0]}`), `README.md must name the release ${released[0]}`],
    [
      coming === version || LAST_RELEASE.version === released[0],
      `.ci/surface/promise.mjs must name the release ${released[0]}`,
    ],
  ]
  return rules.flatMap(([holds, fault]) => (holds ? [] : fault))
}
