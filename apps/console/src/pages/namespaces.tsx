import type { Namespace } from '@steppe/api';
import { useState } from 'preact/hooks';
import { Link } from 'wouter-preact';
import { client } from '../data/client.js';
import { useAllowed } from '../data/use-allowed.js';
import { useLive } from '../data/use-live.js';
import { Action } from '../parts/action.js';
import { DataTable } from '../parts/data-table.js';
import { Page } from '../parts/page.js';
import { Shown } from '../parts/shown.js';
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

async function save({ from, name, description, pools }: Draft): Promise<void> {
  const others = from === undefined ? await client.get('/v1/namespaces') : [];
  if (others.some(({ Name }) => Name === name)) throw new Error(`There is already a namespace "${name}".`);
  const Allowed = namesIn(pools);
  const { Default = 'default', Denied = null } = from?.NodePoolConfiguration ?? {};
  const NodePoolConfiguration =
    Allowed.length > 0
      ? { Default, Allowed, Denied: null }
      : Denied === null
        ? null
        : { Default, Allowed: null, Denied };
  await client.put(
    '/v1/namespace',
    {},
    {
      Name: name,
      Description: description,
      Capabilities: from?.Capabilities ?? null,
      Meta: from?.Meta ?? null,
      NodePoolConfiguration,
    },
  );
}

/** The namespaces that separate the jobs, services and variables of teams. */
export function Namespaces() {
  const namespaces = useLive('/v1/namespaces');
  const [draft, setDraft] = useState(EMPTY);
  const mayChange = useAllowed('PUT /v1/namespace');
  const { from, name, description, pools } = draft;
  return (
    <Page title="Namespaces">
      <Shown live={namespaces}>
        {(rows) => (
          <DataTable<Namespace>
            caption="Namespaces"
            nothing="Your token has no access to any namespace."
            rows={rows}
            keyOf={({ Name }) => Name}
            columns={[
              {
                name: 'Namespace',
                by: ({ Name }) => Name,
                show: (each) => (
                  <button disabled={!mayChange} onClick={() => setDraft(draftOf(each))}>
                    {each.Name}
                  </button>
                ),
              },
              { name: 'Description', show: ({ Description }) => Description },
              { name: 'Node pools', show: (each) => draftOf(each).pools || <span class="quiet">all</span> },
              {
                name: 'Jobs',
                show: ({ Name }) => (
                  <Link href={`/jobs?${new URLSearchParams({ namespace: Name }).toString()}`}>show</Link>
                ),
              },
              {
                name: 'Change',
                show: ({ Name }) =>
                  Name === 'default' ? null : (
                    <Action
                      needs={`DELETE /v1/namespace/${encodeURIComponent(Name)}`}
                      consequence={`The namespace "${Name}" will be deleted. It must have no active jobs and no variables.`}
                      run={async () => {
                        await client.delete('/v1/namespace/{name}', { name: Name });
                        return undefined;
                      }}
                    >
                      Delete
                    </Action>
                  ),
              },
            ]}
          />
        )}
      </Shown>
      {mayChange ? (
        <section class="below" aria-labelledby="change">
          <h2 id="change">{from === undefined ? 'New namespace' : `Change "${name}"`}</h2>
          <form class="stacked" onSubmit={(event) => event.preventDefault()}>
            {from === undefined ? (
              <label>
                Name
                <input
                  value={name}
                  onInput={({ currentTarget }) => setDraft({ ...draft, name: currentTarget.value })}
                />
              </label>
            ) : null}
            <label>
              Description
              <input
                value={description}
                onInput={({ currentTarget }) => setDraft({ ...draft, description: currentTarget.value })}
              />
            </label>
            <label>
              Allowed node pools, separated by commas (default: all)
              <input
                value={pools}
                onInput={({ currentTarget }) => setDraft({ ...draft, pools: currentTarget.value })}
              />
            </label>
            <div class="actions">
              <Action
                isDisabled={name === ''}
                run={async () => {
                  await save(draft);
                  setDraft(EMPTY);
                  return 'Saved.';
                }}
              >
                {from === undefined ? 'Create' : 'Save'}
              </Action>
              {from === undefined ? null : (
                <button type="button" onClick={() => setDraft(EMPTY)}>
                  Cancel
                </button>
              )}
            </div>
          </form>
        </section>
      ) : null}
    </Page>
  );
}
