import type { Namespace } from '@steppe/api';
import { ifUnchanged } from '@steppe/api/internal';
import { FolderTree, Plus } from 'lucide-preact';
import { Link } from 'wouter-preact';
import { client } from '../data/client.js';
import { useAllowed } from '../data/use-allowed.js';
import { useLive } from '../data/use-live.js';
import { useQuery } from '../data/use-query.js';
import { Action } from '../parts/action.js';
import { DataTable, type Column } from '../parts/data-table.js';
import { Edited, type Opened } from '../parts/editor/edited.js';
import { useEditor } from '../parts/editor/use-editor.js';
import { NothingVisible } from '../parts/nothing-visible.js';
import { Page } from '../parts/page.js';
import { Shown } from '../parts/shown.js';
import { Field, FormCard } from './access/form-parts.js';
import { NameLink } from './access/name-links.js';
import { namesIn } from './access/names-in.js';

const valuesOf = (from: Namespace | undefined) => ({
  name: from?.Name ?? '',
  description: from?.Description ?? '',
  /** The pools that its jobs may use. An empty text allows all. */
  allowedPools: (from?.NodePoolConfiguration?.Allowed ?? []).join(', '),
});

/** The field shows only a part of the configuration; the rest stays as it is. */
function poolConfigurationOf(pools: string, from: Namespace | undefined): Namespace['NodePoolConfiguration'] {
  const before = from?.NodePoolConfiguration ?? null;
  if (pools === valuesOf(from).allowedPools) return before;
  const Allowed = namesIn(pools);
  const { Default = 'default', Denied = null } = before ?? {};
  if (Allowed.length > 0) return { Default, Allowed, Denied: null };
  return Denied === null && Default === 'default' ? null : { Default, Allowed: null, Denied };
}

function NamespaceForm({ from, isDeleted, close }: Opened<Namespace> & { readonly close: () => void }) {
  const isNew = from === undefined;
  const editor = useEditor({
    kind: 'namespace',
    stored: valuesOf(from),
    isNew,
    isDeleted,
    isRecreatable: true,
    queryKeys: ['new', 'edit'],
  });
  const { name, description, allowedPools } = editor.values;
  const write = async (): Promise<string> => {
    const NodePoolConfiguration = poolConfigurationOf(allowedPools, from);
    const { Capabilities = null, Meta = null, Limits = null } = from ?? {};
    const namespace = {
      Name: name,
      Description: description,
      NodePoolConfiguration,
      Capabilities,
      Meta,
      ...(Limits && { Limits }),
    };
    await client.put('/v1/namespace', ifUnchanged(isDeleted ? undefined : from), namespace);
    return 'Namespace saved.';
  };
  // The field cannot show a list of denied pools, and a namespace cannot have both lists.
  const denied = allowedPools === valuesOf(from).allowedPools ? [] : (from?.NodePoolConfiguration?.Denied ?? []);
  return (
    <div class="namespace-form">
      <FormCard
        title={isNew ? 'New namespace' : `Edit namespace "${name}"`}
        action={isNew ? 'Create namespace' : 'Save namespace'}
        isComplete={name !== ''}
        consequence={
          denied.length === 0
            ? undefined
            : `The allowed node pools replace the list of denied ones: ${denied.join(', ')}.`
        }
        {...{ editor, write, close }}
      >
        <div class="access-fields">
          {isNew ? <Field label="Name" value={name} onInput={editor.set('name')} /> : null}
          <Field label="Description" value={description} onInput={editor.set('description')} />
          <Field
            label="Allowed node pools"
            placeholder={from === undefined || allowedPools !== valuesOf(from).allowedPools ? 'all' : poolsOf(from)}
            hint="Separated by commas"
            value={allowedPools}
            onInput={editor.set('allowedPools')}
          />
        </div>
      </FormCard>
    </div>
  );
}

function poolsOf({ NodePoolConfiguration: pools }: Namespace): string {
  const [allowed, denied] = [pools?.Allowed ?? null, pools?.Denied ?? []];
  // An empty list of allowed pools leaves only the default one.
  if (allowed !== null) return allowed.join(', ') || pools?.Default || 'default';
  return denied.length === 0 ? 'all' : `all except ${denied.join(', ')}`;
}

const linkIn = (path: string, key: string, { Name }: Namespace): string => `${path}?${key}=${encodeURIComponent(Name)}`;

const COLUMNS: readonly Column<Namespace>[] = [
  {
    name: 'Name',
    by: ({ Name }) => Name,
    show: (each) => <NameLink name={each.Name} href={linkIn('/jobs', 'namespace', each)} />,
  },
  { name: 'Description', isProse: true, show: ({ Description }) => Description },
  { name: 'Node pools', isProse: true, show: poolsOf },
  {
    name: 'Contents',
    show: (each) => (
      <>
        <Link href={linkIn('/jobs', 'namespace', each)}>Jobs</Link> ·{' '}
        <Link href={linkIn('/variables', 'namespace', each)}>Variables</Link> ·{' '}
        <Link href={linkIn('/storage', 'namespace', each)}>Volumes</Link>
      </>
    ),
  },
];

const ACTIONS: Column<Namespace> = {
  name: 'Actions',
  show: (each) => (
    <>
      <Link href={linkIn('/namespaces', 'edit', each)} class="button">
        Edit
      </Link>{' '}
      {each.Name === 'default' ? null : (
        <Action
          kind="destructive"
          consequence={`The namespace "${each.Name}" will be deleted. It must have no jobs, apps, volumes or variables.`}
          run={async () => {
            await client.delete('/v1/namespace/{name}', { name: each.Name });
            return 'Namespace deleted.';
          }}
        >
          Delete
        </Action>
      )}
    </>
  ),
};

/** The namespaces that separate the jobs, services and variables of teams. */
export function Namespaces() {
  const [{ edit, new: added }, change] = useQuery();
  const namespaces = useLive('/v1/namespaces');
  const mayChange = useAllowed('PUT /v1/namespace');
  const edited = useLive(mayChange && edit !== undefined ? '/v1/namespace/{name}' : undefined, {
    name: edit ?? '',
    hashes: true,
  });
  const close = (): void => change({ edit: '', new: '' });
  return (
    <Page
      title="Namespaces"
      actions={
        mayChange && (added ?? edit) === undefined ? (
          <Link href="/namespaces?new=namespace" class="button primary">
            <Plus />
            New namespace
          </Link>
        ) : undefined
      }
    >
      {!mayChange ? null : added !== undefined ? (
        <NamespaceForm close={close} />
      ) : edit === undefined ? null : (
        <Edited key={edit} live={edited}>
          {(opened) => <NamespaceForm {...opened} close={close} />}
        </Edited>
      )}
      <Shown live={namespaces}>
        {(rows) => (
          <DataTable<Namespace>
            caption="Namespaces"
            icon={FolderTree}
            nothing={<NothingVisible what="namespaces" />}
            rows={rows}
            keyOf={({ Name }) => Name}
            columns={mayChange ? [...COLUMNS, ACTIONS] : COLUMNS}
          />
        )}
      </Shown>
    </Page>
  );
}
