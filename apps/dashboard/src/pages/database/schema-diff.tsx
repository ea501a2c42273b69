import type { SchemaChange } from '@dbcluster/client'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { formatCount, formatNumber } from '../../format.js'
import { useResource } from '../../hooks.js'
import type { DatabaseRef } from '../../routes.js'
import { CloseButton, Dialog } from '../../ui/dialog.js'
import { Loaded, Notice } from '../../ui/page.js'
import { open } from './open.js'

/** A schema may have thousands of tables. More are shown on request. */
const CHANGES_SHOWN = 50

interface DiffProps {
  readonly branch: DatabaseRef
  /** The name of its source. */
  readonly from: string
}

/** How the schema of a branch differs from that of its source now. */
export const SchemaDiff = ({ branch, from }: DiffProps): JSX.Element => {
  const diff = useResource(
    async (session, signal) => (await open(session, branch)).diff(from, { signal }),
    [branch, from],
  )
  const [count, setCount] = useState(CHANGES_SHOWN)
  return (
    <>
      {diff.value?.originalChanged === true && (
        <Notice tone="warning">
          {diff.value.originalDeleted
            ? `The source of the branch was deleted. The present ${from} is another database.`
            : `${from} has changed since the branch was made.`}
        </Notice>
      )}
      <Loaded resource={diff}>
        {({ changes }) =>
          changes.length === 0 ? (
            <Notice tone="good">The schemas are the same. Rows are not compared.</Notice>
          ) : (
            <>
              <p class="dim">
                {formatCount(changes.length, 'difference')}: <ins>+ only in {branch.database}</ins>,{' '}
                <del>− only in {from}</del>. Rows are not compared.
              </p>
              {/* biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must be able to scroll it */}
              <section class="diff" aria-label="Differences of the schemas" tabIndex={0}>
                {changes.slice(0, count).map((change) => (
                  <Change key={`${change.type} ${change.name}`} of={change} />
                ))}
                {changes.length > count && (
                  <button type="button" class="quiet" onClick={() => setCount(count + CHANGES_SHOWN)}>
                    Show more ({formatNumber(changes.length - count)} left)
                  </button>
                )}
              </section>
            </>
          )
        }
      </Loaded>
    </>
  )
}

const Change = ({ of: { type, name, change, lines } }: { readonly of: SchemaChange }): JSX.Element => (
  <>
    <h3>
      <bdi>{name}</bdi>{' '}
      <small>
        {type}, {change}
      </small>
    </h3>
    <pre>
      {lines.map((line, at) => {
        const Tag = line.startsWith('+') ? 'ins' : line.startsWith('-') ? 'del' : 'span'
        return <Tag key={at}>{`${line.charAt(0)} ${line.slice(1)}`}</Tag>
      })}
    </pre>
  </>
)

/** The difference in a dialog. */
export const CompareDialog = ({ branch, from, onClose }: DiffProps & { readonly onClose: () => void }): JSX.Element => (
  <Dialog title={`${branch.database} compared with ${from}`} onClose={onClose}>
    <SchemaDiff branch={branch} from={from} />
    <CloseButton onClose={onClose} />
  </Dialog>
)

/** A button that shows the difference in a dialog. */
export const CompareButton = (props: DiffProps & { readonly kind?: string }): JSX.Element => {
  const [isOpen, setOpen] = useState(false)
  const close = (): void => setOpen(false)
  const { branch, from, kind } = props
  return (
    <>
      <button
        type="button"
        class={kind}
        aria-label={`Compare schema of ${branch.database}`}
        onClick={() => setOpen(true)}
      >
        Compare schema
      </button>
      {isOpen && <CompareDialog branch={branch} from={from} onClose={close} />}
    </>
  )
}
