/** A user with nothing but Node.js, npm and git, who installs dbcluster in empty directories and starts a cluster. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { run } from '../check-report.mjs'
import { freePort } from './deploy.mjs'
import { ENV } from './sdk.mjs'

/** An install from a git URL builds the repository. */
const INSTALLED_WITHIN_MS = 1_200_000
const STARTED_WITHIN_MS = 300_000
const STOPPED_WITHIN_MS = 60_000

const HIDDEN_COMMANDS = ['pnpm', 'dbcluster']

/** The PATH without pnpm and without the commands of this repository. Other programs of their directories stay, as links. */
const barePath = (home) => {
  const withoutHidden = (entry, at) => {
    if (!HIDDEN_COMMANDS.some((name) => existsSync(join(entry, name)))) return entry
    const links = join(home, `bin-${at}`)
    mkdirSync(links)
    for (const name of readdirSync(entry))
      if (!HIDDEN_COMMANDS.includes(name)) symlinkSync(join(entry, name), join(links, name))
    return links
  }
  const entries = (process.env.PATH ?? '').split(delimiter).filter((entry) => !entry.includes('node_modules'))
  return entries.map(withoutHidden).join(delimiter)
}

const isGroupRunning = (pid) => {
  try {
    return process.kill(-pid, 0)
  } catch {
    return false
  }
}

/** Ctrl-C, and the wait for the command that npx has started. */
const interrupt = async ({ pid }) => {
  if (isGroupRunning(pid)) process.kill(-pid, 'SIGINT')
  for (const deadline = Date.now() + STOPPED_WITHIN_MS; isGroupRunning(pid); await pause(100)) {
    if (Date.now() < deadline) continue
    process.kill(-pid, 'SIGKILL')
    throw new Error(`dbcluster dev did not stop within ${STOPPED_WITHIN_MS} ms`)
  }
}

/** A user whose directories and caches are below `home`. `settings` are further variables of the environment. */
export const createUser = (home, settings = {}) => {
  const { DBCLUSTER_RQLITED: _given, ...inherited } = ENV
  const caches = { npm_config_cache: join(home, 'npm-cache'), XDG_CACHE_HOME: join(home, 'cache') }
  const env = { ...inherited, ...caches, PATH: barePath(home), ...settings }
  return {
    /** Makes an empty project. */
    project: (name) => {
      mkdirSync(join(home, name))
      writeFileSync(join(home, name, 'package.json'), '{}\n')
      return join(home, name)
    },
    /** Runs a line of shell in a directory, and returns both of its output streams. */
    sh: (cwd, line) => run('sh', ['-c', `${line} 2>&1`], { cwd, env, timeoutMs: INSTALLED_WITHIN_MS }),
    /** Runs `COMMAND dev` in a directory, and gives its `cluster.json` and its output to `use` when the three nodes are ready. */
    withCluster: async (cwd, command, use) => {
      const line = `exec ${command} dev --dir cluster --port ${await freePort()} 2>&1`
      const child = spawn('sh', ['-c', line], { cwd, env, detached: true, stdio: ['ignore', 'pipe', 'inherit'] })
      let printed = ''
      const ready = new Promise((resolve) =>
        child.stdout.on('data', (bytes) => {
          printed += bytes
          if (/SELECT/.test(printed)) resolve(true)
        }),
      )
      try {
        const failed = [once(child, 'exit'), pause(STARTED_WITHIN_MS, false, { ref: false })]
        if ((await Promise.race([ready, ...failed])) !== true) throw new Error(`${line}: no cluster\n${printed}`)
        const file = join(cwd, 'cluster/cluster.json')
        const { nodes } = JSON.parse(readFileSync(file, 'utf8'))
        if (nodes.length !== 3) throw new Error(`${line}: ${nodes.length} nodes, not 3`)
        return await use(file, printed)
      } finally {
        await interrupt(child)
      }
    },
  }
}
