/**
 * Makes docs/images/dashboard.png: runs the demo until the charts have something to show, and photographs the overview.
 *
 *     node screenshot.mjs [MINUTES]
 *
 * Chromium is `chromium` on the PATH, or DBCLUSTER_CHROMIUM.
 */
import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { setTimeout as sleep } from 'node:timers/promises'
import { chromium } from 'playwright-core'

const root = join(import.meta.dirname, '../..')
const minutes = Number(process.argv[2] ?? 8)
const executablePath =
  process.env.DBCLUSTER_CHROMIUM ?? execFileSync('which', ['chromium'], { encoding: 'utf8' }).trim()

const demo = spawn(process.execPath, [join(root, 'configs/tooling/dbcluster.mjs'), 'dev', '--demo'], {
  stdio: ['ignore', 'pipe', 'inherit'],
})
const ended = once(demo, 'close')
try {
  const link = await new Promise((resolve, reject) => {
    createInterface(demo.stdout).on('line', (line) => /http:\S+#key=/.test(line) && resolve(/http:\S+/.exec(line)[0]))
    ended.then(() => reject(new Error('the demo ended before it printed its link')))
  })
  console.log(`the demo runs for ${minutes} minutes`)
  await sleep(minutes * 60_000)
  const args = ['--disable-gpu', '--disable-background-networking', '--disable-component-update', '--disable-sync']
  const browser = await chromium.launch({ executablePath, args })
  const page = await browser.newPage({ viewport: { width: 1280, height: 820 }, deviceScaleFactor: 1.5 })
  await page.goto(link)
  await page.locator('.plot canvas').last().waitFor()
  // Notices above the map push the charts down.
  const { y, height } = await page.locator('.columns').boundingBox()
  await page.setViewportSize({ width: 1280, height: Math.ceil(y + height) + 12 })
  await page
    .locator('.cells')
    .first()
    .hover({ position: { x: 10, y: 10 } })
  await page.locator('.ring').first().waitFor()
  await page.screenshot({ path: join(root, 'docs/images/dashboard.png') })
  await browser.close()
} finally {
  demo.kill('SIGINT')
  await ended
}
