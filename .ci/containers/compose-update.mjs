import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { ROOT } from '../check-report.mjs'
import { podman } from './engine.mjs'

const loopOfGuide = () => /^for name in .*?done$/ms.exec(readFileSync(join(ROOT, 'docs/containers.md'), 'utf8'))[0]

/** Gives the name `dbcluster` to an image that differs by a label. @returns its id */
const changeImage = () => {
  podman('create', '--name=changed', '--network=none', 'dbcluster')
  podman(
    'commit',
    '--quiet',
    '--format=docker',
    '--include-volumes',
    '--change=LABEL changed=true',
    'changed',
    'dbcluster',
  )
  podman('rm', '--volumes', 'changed')
  return podman('image', 'inspect', '--format={{.Id}}', 'dbcluster')
}

/** Stops the last of three nodes, changes the image, and types the loop of docs/containers.md. @returns the faults */
export const composeUpdateFaults = async (compose) => {
  const nodes = compose.nodes.slice(0, 3)
  const all = [...nodes, compose.gateway]
  compose.stop(nodes.at(-1))
  const image = changeImage()
  let [printed, fewest] = [undefined, nodes.length]
  const end = ({ stderr }) => {
    printed = stderr
  }
  compose.type(loopOfGuide()).then(end, end)
  for (; printed === undefined; await pause(1_000)) {
    // This also runs the health checks that Compose waits for.
    const ready = () => all.filter((name) => compose.isReady(name))
    // A round takes time. It may see one node before its return and the next one after its stop, but two rounds cannot.
    const count = () => ready().filter((name) => nodes.includes(name)).length
    const first = count()
    fewest = Math.min(fewest, first < 2 ? Math.max(first, count()) : first)
  }
  const old = all.filter((name) => podman('inspect', '--format={{.Image}}', compose.containerOf(name)) !== image)
  return fewest >= 2 && old.length === 0 ? [] : [`at times ${fewest} nodes were ready; not updated: ${old}\n${printed}`]
}
