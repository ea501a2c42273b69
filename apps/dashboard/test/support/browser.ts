import { existsSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { describe, expect } from '@jest/globals'
import axe from 'axe-core'
import { type Browser, type BrowserContextOptions, chromium, type Locator, type Page } from 'playwright-core'

/** The first one draws no window around each page, and so takes far less processor time. */
const NAMES = ['chromium-headless-shell', 'chromium', 'chromium-browser', 'google-chrome']
const FOLDERS = (process.env.PATH ?? '').split(delimiter)
const executablePath =
  process.env.DBCLUSTER_CHROMIUM ??
  NAMES.flatMap((name) => FOLDERS.map((folder) => join(folder, name))).find(existsSync)

const { skip } = describe
/** Where Chromium is not installed, its tests are reported as skipped. */
export const withChromium = executablePath === undefined ? skip : describe

const QUIET = ['gpu', 'quic', 'background-networking', 'component-update', 'sync'].map((what) => `--disable-${what}`)

export const launch = (): Promise<Browser> => chromium.launch({ executablePath: executablePath ?? '', args: QUIET })

/** The machine may be slow, and busy. */
const PATIENCE_MS = 90_000

const TABS_MAX = 60
const SCREENSHOTS = process.env.DBCLUSTER_SCREENSHOTS

/** One tab, and all that went wrong in it. */
export class Tab {
  readonly page: Page
  /** Violations of the content security policy, script errors, and requests to other hosts or with a credential in their address. */
  readonly faults: string[] = []

  private constructor(page: Page, origin: string) {
    this.page = page
    page.setDefaultTimeout(PATIENCE_MS)
    // The console also reports each refused request, which is no fault of the page.
    page.on('console', (line) => {
      if (line.type() === 'error' && !line.text().startsWith('Failed to load resource')) this.faults.push(line.text())
    })
    page.on('pageerror', (error) => this.faults.push(String(error)))
    page.on('dialog', (dialog) => {
      if (dialog.type() !== 'beforeunload') this.faults.push(`a script opened a dialog: ${dialog.message()}`)
      void dialog.accept()
    })
    page.on('request', (request) => {
      const url = new URL(request.url())
      if (url.origin !== origin || /dbc_|key=/.test(url.pathname + url.search)) this.faults.push(`requested ${url}`)
    })
  }

  static async open(browser: Browser, url: string, options: BrowserContextOptions = {}): Promise<Tab> {
    const page = await browser.newPage({ viewport: { width: 1280, height: 800 }, ...options })
    const tab = new Tab(page, new URL(url).origin)
    await page.goto(url)
    return tab
  }

  async signIn(credential: string): Promise<void> {
    await this.page.getByLabel('API key or JWT').fill(credential)
    await this.page.keyboard.press('Enter')
  }

  async go(hash: string): Promise<void> {
    await this.page.evaluate((to) => location.assign(to), hash)
  }

  /** A button of the open dialog, or of the page. */
  button(name: string | RegExp): Locator {
    return this.page
      .locator('dialog[open], body:not(:has(dialog[open]))')
      .getByRole('button', { name, exact: true })
      .first()
  }

  fill(label: string | RegExp, text: string): Promise<void> {
    return this.page
      .locator('dialog[open], body:not(:has(dialog[open]))')
      .getByRole('textbox', { name: label })
      .fill(text)
  }

  async press(...keys: readonly string[]): Promise<void> {
    for (const key of keys) await this.page.keyboard.press(key)
  }

  /** Types a text where the focus is, and then presses keys. */
  async type(text: string, ...keys: readonly string[]): Promise<void> {
    await this.page.keyboard.type(text)
    await this.press(...keys)
  }

  /** The label or the text of what has the focus. */
  focused(): Promise<string | undefined> {
    return this.page.evaluate(() => {
      const element = document.activeElement as HTMLInputElement
      return element.ariaLabel ?? (element.labels?.[0] ?? element).textContent?.trim()
    })
  }

  /** Presses Tab until a control has the focus. */
  async reach(name: string, key: 'Tab' | 'Shift+Tab' = 'Tab'): Promise<void> {
    const { page } = this
    await page
      .getByLabel(name, { exact: true })
      .or(page.getByText(name, { exact: true }))
      .first()
      .waitFor()
    for (let presses = 0; (await this.focused()) !== name; presses++) {
      if (presses === TABS_MAX) throw new Error(`${key} does not reach ${name}`)
      await this.press(key)
    }
  }

  /** Waits for a text. A timeout shows what the page says instead. */
  async shows(text: string | RegExp): Promise<void> {
    try {
      await this.page.getByText(text).filter({ visible: true }).first().waitFor()
    } catch {
      throw new Error(`the page should show ${text}, and shows:\n${await this.page.locator('body').innerText()}`)
    }
  }

  /** Replaces the text of the editor. `fill` selects it through the DOM, which the editor undoes if it has just got the focus. */
  async typeSql(sql: string): Promise<void> {
    await this.page.getByRole('textbox', { name: 'SQL' }).press('ControlOrMeta+a')
    await (sql === '' ? this.page.keyboard.press('Delete') : this.page.keyboard.insertText(sql))
  }

  async runSql(sql: string): Promise<void> {
    await this.typeSql(sql)
    await this.page.locator('.editor button[aria-busy=false]').waitFor()
    await this.page.keyboard.press('Control+Enter')
  }

  /** The texts of the cells of the last table. */
  cells(): Promise<string[][]> {
    return this.page
      .locator('table')
      .last()
      .locator('tbody tr')
      .evaluateAll((rows) => rows.map((row) => [...row.children].map((cell) => cell.textContent ?? '')))
  }

  /** Checks what the tab shows, narrow and dark. For screenshots, it also takes the wide and light look. */
  async checkNarrow(name: string): Promise<void> {
    const { page } = this
    if (SCREENSHOTS !== undefined) await page.screenshot({ path: join(SCREENSHOTS, `${name}.png`) })
    await page.setViewportSize({ width: 390, height: 800 })
    await page.emulateMedia({ colorScheme: 'dark' })
    await this.check(`${name}-narrow`)
    await page.setViewportSize({ width: 1280, height: 800 })
    await page.emulateMedia({ colorScheme: 'light' })
  }

  /** Checks what the tab shows now: no fault so far, no serious finding of axe-core, and nothing wider than the screen. */
  async check(name: string): Promise<void> {
    const { page } = this
    if (SCREENSHOTS !== undefined) await page.screenshot({ path: join(SCREENSHOTS, `${name}.png`), fullPage: true })
    // The browser's tools may run it, although the page may not.
    if (!(await page.evaluate(() => 'axe' in window))) await page.evaluate(axe.source)
    const findings = await page.evaluate(async () => {
      const { violations } = await (window as unknown as { axe: typeof axe }).axe.run({
        preload: false,
        resultTypes: ['violations'],
      })
      return violations
        .filter(({ impact }) => impact === 'serious' || impact === 'critical')
        .map(({ id, nodes: [first] }) => `${id}: ${first?.html.slice(0, 200)} ${first?.failureSummary}`)
    })
    const tooWide = await page.evaluate(() => document.documentElement.scrollWidth - innerWidth)
    expect({ name, faults: this.faults, findings, tooWide }).toEqual({ name, faults: [], findings: [], tooWide: 0 })
  }
}
