/** Checks without a browser that a server has the built dashboard. Its pages are tested in apps/dashboard. */

/** @param url of a node, a gateway or `dbcluster dashboard` */
export const dashboardFaults = async (url) => {
  const page = await (await fetch(new URL('/', url))).text()
  const files = [...page.matchAll(/"(assets\/[^"]+)"/g)].map(([, path]) => new URL(`/${path}`, url))
  if (!files.some(({ pathname }) => pathname.startsWith('/assets/main-')))
    return [`${new URL('/', url)} is not the dashboard`]
  const answers = await Promise.all(files.map((file) => fetch(file)))
  await Promise.all(answers.map((answer) => answer.arrayBuffer()))
  return answers.filter(({ ok }) => !ok).map((answer) => `${answer.url} answered ${answer.status}`)
}

/** @param printed what `dbcluster dev` has printed: its link must be signed in as an operator, and both servers must have the pages */
export const printedDashboardFaults = async (printed) => {
  const [, link, secret] = /(http:\S+#key=([\w-]+))/.exec(printed) ?? []
  if (link === undefined) return [`no link to the dashboard in:\n${printed}`]
  const answer = await fetch(new URL('/v1/whoami', link), { headers: { authorization: `Bearer ${secret}` } })
  const who = await answer.json()
  const [, address] = /Address.*?(http:\S+)/.exec(printed) ?? []
  const faults = [...(await dashboardFaults(link)), ...(await dashboardFaults(address))]
  return who.operator === true ? faults : [...faults, `the link stands for ${JSON.stringify(who)}`]
}
