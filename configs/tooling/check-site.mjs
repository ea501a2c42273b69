/**
 * Uses the start page of the HTTP API in Chromium, as a person would: on a phone and on a desktop, light and dark.
 *
 *     node configs/tooling/check-site.mjs --cluster FILE
 *
 * FILE is the `cluster.json` of a running cluster that has a database. Chromium is the one on PATH, or DBCLUSTER_CHROMIUM. With
 * DBCLUSTER_SCREENSHOTS=DIR the pages are kept as pictures.
 */
import { existsSync, readFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { chromium } from 'playwright-core'
import { clusterOption, createReport, isMain } from './check-report.mjs'

/** The first statement on a new database starts three processes. */
const ANSWERED_WITHIN_MS = 60_000

const SCREENS = [
  { name: 'phone', viewport: { width: 360, height: 740 }, colorScheme: 'dark' },
  { name: 'desktop', viewport: { width: 1280, height: 800 }, colorScheme: 'light' },
]

const findChromium = () => {
  const { DBCLUSTER_CHROMIUM: given, PATH = '' } = process.env
  const names = ['chromium', 'chromium-browser', 'google-chrome']
  return (
    given ??
    PATH.split(delimiter)
      .flatMap((at) => names.map((name) => join(at, name)))
      .find(existsSync)
  )
}

const keepPicture = async (page, name) => {
  const directory = process.env.DBCLUSTER_SCREENSHOTS
  if (directory !== undefined) await page.screenshot({ path: join(directory, `${name}.png`), fullPage: true })
}

/** Faults of a page that is open: what its console says, and whether it is wider than the screen. */
const layoutFaults = async (page) => {
  const [content, screen] = await page.evaluate(() => [document.documentElement.scrollWidth, innerWidth])
  return content > screen ? [`${page.url()} is ${content} px wide on a screen of ${screen} px`] : []
}

/** From the first look to a row in a table of its own. */
const browse = async (page, { url, api_key, nodes }, name) => {
  const status = page.getByRole('status')
  const told = async (text) => {
    try {
      await status.filter({ hasText: text }).waitFor({ timeout: ANSWERED_WITHIN_MS })
    } catch {
      throw new Error(`the page should say "${text}", and says "${await status.textContent()}"`)
    }
  }
  await page.goto(url)
  await page.getByText('connected to the network').waitFor()
  await keepPicture(page, `${name}-1-first`)
  await page.getByLabel('API key or JWT').fill('dbc_not_a_key')
  await page.getByRole('button', { name: 'Show databases' }).click()
  await told('not')
  // The tables of the first database arrive only when the user has gone on to another one.
  const late = new Promise((resolve) => void page.route('**/database/schema', resolve, { times: 1 }))
  await page.getByLabel('API key or JWT').fill(api_key)
  await page.getByRole('button', { name: 'Show databases' }).click()
  await page.getByText(`${nodes.length} of ${nodes.length} nodes healthy`).waitFor()
  const held = await late
  await page.getByLabel('Name of a new database').fill(`browsed-${name}-${process.pid}`)
  await page.getByRole('button', { name: 'Create' }).click()
  await told('create the first table')
  await held.continue()
  await (await held.request().response())?.finished()
  const run = async (sql, text) => {
    if (sql !== undefined) await page.getByLabel('SQL statement').fill(sql)
    await page.getByLabel('SQL statement').press('Control+Enter')
    await told(text)
  }
  await run(undefined, 'Rows changed: 0')
  await run("INSERT INTO users (name, email) VALUES ('Åsa <b>', 'asa@example.com'), ('Bob', NULL)", 'Rows changed: 2')
  await page.getByRole('button', { name: 'users', exact: true }).click()
  await page.getByRole('cell', { name: 'Åsa <b>' }).waitFor()
  await keepPicture(page, `${name}-2-rows`)
  await run('SELEC 1', 'syntax error')
  const stored = await page.evaluate(() =>
    JSON.stringify([{ ...localStorage }, { ...sessionStorage }, document.cookie]),
  )
  return stored === '[{},{},""]' ? [] : [`the page stored ${stored}`]
}

/** @param file cluster.json of a running development cluster */
export const checkSite = async (report, file) => {
  const executablePath = findChromium()
  if (executablePath === undefined)
    return report.skip('the start page in a browser', 'no chromium on PATH; DBCLUSTER_CHROMIUM=FILE names one')
  const cluster = JSON.parse(readFileSync(file, 'utf8'))
  const args = ['--no-sandbox', '--disable-gpu', '--disable-quic', '--disable-background-networking', '--disable-sync']
  const browser = await chromium.launch({ executablePath, args })
  try {
    for (const { name, ...screen } of SCREENS)
      await report.check(`the start page shows data on a ${name}`, async () => {
        const page = await browser.newPage(screen)
        const faults = []
        // An answer that refuses is told in the console as well, and is no fault of the page.
        page.on(
          'console',
          (line) => line.type() === 'error' && !/status of 40\d/.test(line.text()) && faults.push(line.text()),
        )
        page.on('pageerror', (error) => faults.push(String(error)))
        faults.push(...(await browse(page, cluster, name)), ...(await layoutFaults(page)))
        await page.goto(`${cluster.url}/docs`)
        await keepPicture(page, `${name}-3-docs`)
        faults.push(...(await layoutFaults(page)))
        await page.close()
        return faults
      })
  } finally {
    await browser.close()
  }
}

if (isMain(import.meta.url)) {
  const report = createReport()
  await checkSite(report, clusterOption())
  report.finish()
}
