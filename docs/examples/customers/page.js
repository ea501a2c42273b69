import { createClient } from '@dbcluster/client'

const $ = (id) => document.getElementById(id)

/** The team's database, or undefined if nobody is signed in. */
let db

/** Runs the handler of a form, and shows its error. */
const onSubmit = (id, handle) =>
  $(id).addEventListener('submit', (event) => {
    event.preventDefault()
    $('problem').textContent = ''
    handle(new FormData(event.target)).then(() => event.target.reset(), show)
  })

const showTeam = (name) => {
  $('name').textContent = name
  $('sign-up').hidden = name !== ''
  $('team').hidden = name === ''
}

const show = (error) => {
  if (error.code === 'UNAUTHENTICATED' || error.code === 'DATABASE_NOT_FOUND') return showTeam('')
  $('problem').textContent = error.code === 'CONFLICT' ? 'Another team has this name.' : error.message
}

const callServer = async (method, path, body) => {
  const response = await fetch(path, { method, body: body && JSON.stringify(body) })
  if (!response.ok) throw await response.json()
  return response.json()
}

/** With the key, the SDK repeats a write whose response is lost, and the database applies it once. */
const write = (sql, args) => db.execute(sql, args, { idempotencyKey: true })

const itemOf = ({ id, title, done }) => {
  const box = Object.assign(document.createElement('input'), { type: 'checkbox', checked: done === 1 })
  box.addEventListener('change', () => write('UPDATE todos SET done = ? WHERE id = ?', [box.checked, id]).catch(show))
  const label = document.createElement('label')
  label.append(box, title)
  const item = document.createElement('li')
  item.append(label)
  return item
}

/** Shows the to-dos as they change. The SDK renews its token, until the team is erased. */
const follow = async () => {
  const token = () => callServer('GET', '/token')
  const { url, database } = await token()
  db = await createClient({ url, token }).database(database, { open: false })
  showTeam(database)
  for await (const { rows } of db.watch('SELECT * FROM todos ORDER BY id'))
    $('todos').replaceChildren(...rows.map(itemOf))
}

onSubmit('sign-up', async (form) => {
  // It is stored before the request, so a repeat has the same one. A real application has the id of its user.
  localStorage.owner ??= crypto.randomUUID()
  await callServer('POST', '/team', { name: form.get('name'), owner: localStorage.owner })
  follow().catch(show)
})
onSubmit('add', (form) => write('INSERT INTO todos (title) VALUES (?)', [form.get('title')]))
onSubmit('erase', async () => confirm('Erase the team for good?') && show(await callServer('DELETE', '/team')))

follow().catch(show)
