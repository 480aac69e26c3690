import type { Namespace } from '@steppe/api';
import { FolderTree, Plus } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { Link } from 'wouter-preact';
import { client } from '../data/client.js';
import { useAllowed } from '../data/use-allowed.js';
import { useLive } from '../data/use-live.js';
import { useQuery } from '../data/use-query.js';
import { Action } from '../parts/action.js';
import { DataTable, type Column } from '../parts/data-table.js';
import { NothingVisible } from '../parts/nothing-visible.js';
import { Page } from '../parts/page.js';
import { Shown } from '../parts/shown.js';
import { Field, FormCard } from './access/form-parts.js';
import { NameLink } from './access/name-links.js';
import { namesIn } from './access/names-in.js';

/** What a user changes of a namespace. */
interface Draft {
  /** The namespace as it is, with the settings that the form does not have; absent for a new one. */
  readonly from?: Namespace;
  readonly name: string;
  readonly description: string;
  /** Pools that its jobs may use; empty for all. */
  readonly pools: string;
}

const EMPTY: Draft = { name: '', description: '', pools: '' };

const draftOf = (from: Namespace): Draft => ({
  from,
  name: from.Name,
  description: from.Description,
  pools: (from.NodePoolConfiguration?.Allowed ?? []).join(', '),
});

/** The field shows only a part of the configuration; the rest stays as it is. */
function poolConfigurationOf(pools: string, from: Namespace | undefined): Namespace['NodePoolConfiguration'] {
  const before = from?.NodePoolConfiguration ?? null;
  if (pools === (from === undefined ? '' : draftOf(from).pools)) return before;
  const Allowed = namesIn(pools);
  const { Default = 'default', Denied = null } = before ?? {};
  if (Allowed.length > 0) return { Default, Allowed, Denied: null };
  return Denied === null && Default === 'default' ? null : { Default, Allowed: null, Denied };
}

async function save({ from, name, description, pools }: Draft): Promise<void> {
  const others = from === undefined ? await client.get('/v1/namespaces') : [];
  if (others.some(({ Name }) => Name === name)) throw new Error(`There is already a namespace "${name}".`);
  await client.put(
    '/v1/namespace',
    {},
    {
      Name: name,
      Description: description,
      Capabilities: from?.Capabilities ?? null,
      Meta: from?.Meta ?? null,
      NodePoolConfiguration: poolConfigurationOf(pools, from),
    },
  );
}

function NamespaceForm({ initial, close }: { readonly initial: Draft; readonly close: () => void }) {
  const [draft, setDraft] = useState(initial);
  const { from, name, description, pools } = draft;
  const set = (key: 'name' | 'description' | 'pools') => (value: string) => setDraft({ ...draft, [key]: value });
  return (
    <div class="namespace-form">
      <FormCard title={from === undefined ? 'New namespace' : `Edit namespace "${name}"`}>
        <div class="access-fields">
          {from === undefined ? <Field label="Name" value={name} onInput={set('name')} /> : null}
          <Field label="Description" value={description} onInput={set('description')} />
          <Field
            label="Allowed node pools"
            placeholder="All"
            hint="Separated by commas"
            value={pools}
            onInput={set('pools')}
          />
        </div>
        <div class="actions">
          <Action
            kind="primary"
            isDisabled={name === ''}
            run={async () => {
              await save(draft);
              close();
              return 'Namespace saved.';
            }}
          >
            {from === undefined ? 'Create namespace' : 'Save namespace'}
          </Action>
          <button type="button" onClick={close}>
            Cancel
          </button>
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
  const edited = namespaces.value?.find(({ Name }) => Name === edit);
  const draft = added === undefined ? edited && draftOf(edited) : EMPTY;
  return (
    <Page
      title="Namespaces"
      actions={
        mayChange && draft === undefined ? (
          <Link href="/namespaces?new=namespace" class="button primary">
            <Plus />
            New namespace
          </Link>
        ) : undefined
      }
    >
      {mayChange && draft !== undefined ? (
        <NamespaceForm key={draft.name} initial={draft} close={() => change({ edit: '', new: '' })} />
      ) : null}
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
