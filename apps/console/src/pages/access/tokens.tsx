import type { ACLTokenListStub } from '@steppe/api';
import { useState } from 'preact/hooks';
import { client } from '../../data/client.js';
import { useAllowed } from '../../data/use-allowed.js';
import { useLive } from '../../data/use-live.js';
import { Action } from '../../parts/action.js';
import { DataTable } from '../../parts/data-table.js';
import { Moment } from '../../parts/moment.js';
import { Shown } from '../../parts/shown.js';
import { CHANGE_ACCESS } from './change-access.js';
import { namesIn } from './names-in.js';

/** What a user changes of a token. Without an accessor, it is a new one. */
interface Draft {
  readonly accessor: string;
  readonly name: string;
  readonly type: 'client' | 'management';
  /** A duration such as `8h`; empty for a token that does not expire. */
  readonly validFor: string;
  readonly policies: string;
  readonly roles: string;
}

const EMPTY: Draft = { accessor: '', name: '', type: 'client', validFor: '', policies: '', roles: '' };

const draftOf = ({ AccessorID, Name, Policies, Roles }: ACLTokenListStub): Draft => ({
  accessor: AccessorID,
  name: Name,
  type: 'client',
  validFor: '',
  policies: (Policies ?? []).join(', '),
  roles: (Roles ?? []).map((role) => role.Name).join(', '),
});

/** Tokens, without their secrets. */
export function Tokens() {
  const tokens = useLive('/v1/acl/tokens');
  const [draft, setDraft] = useState(EMPTY);
  const mayChange = useAllowed(CHANGE_ACCESS);
  const { accessor, name, type, validFor, policies, roles } = draft;
  const isManagement = type === 'management';
  const save = async (): Promise<string> => {
    const known = new Set((await client.get('/v1/acl/policies')).map(({ Name }) => Name));
    const unknown = namesIn(policies).find((each) => !known.has(each));
    // Agents accept it, and the token would silently allow less.
    if (unknown !== undefined) throw new Error(`There is no policy "${unknown}".`);
    const token = {
      Name: name,
      Type: type,
      Policies: namesIn(policies),
      Roles: namesIn(roles).map((Name) => ({ Name })),
    } as const;
    if (accessor !== '') {
      await client.put('/v1/acl/token/{accessor}', { accessor }, { ...token, AccessorID: accessor });
      setDraft(EMPTY);
      return 'Saved.';
    }
    const { SecretID } = await client.put(
      '/v1/acl/token',
      {},
      {
        ...token,
        ...(validFor === '' ? {} : { ExpirationTTL: validFor }),
      },
    );
    setDraft(EMPTY);
    return `Secret ID (shown only once): ${SecretID}`;
  };
  const field = (label: string, key: 'name' | 'validFor' | 'policies' | 'roles') => (
    <label>
      {label}{' '}
      <input value={draft[key]} onInput={({ currentTarget }) => setDraft({ ...draft, [key]: currentTarget.value })} />
    </label>
  );
  return (
    <section class="wide" aria-labelledby="tokens">
      <h2 id="tokens">Tokens</h2>
      <Shown live={tokens}>
        {(rows) => (
          <DataTable<ACLTokenListStub>
            caption="Tokens"
            nothing="There are no tokens."
            rows={rows}
            keyOf={({ AccessorID }) => AccessorID}
            columns={[
              {
                name: 'Token',
                by: ({ Name }) => Name,
                show: (token) =>
                  token.Type === 'management' ? (
                    token.Name || token.AccessorID
                  ) : (
                    <button disabled={!mayChange} onClick={() => setDraft(draftOf(token))}>
                      {token.Name || token.AccessorID}
                    </button>
                  ),
              },
              { name: 'Type', by: ({ Type }) => Type, show: ({ Type }) => Type },
              { name: 'Policies', show: (token) => draftOf(token).policies },
              { name: 'Roles', show: (token) => draftOf(token).roles },
              {
                name: 'Expires',
                show: ({ ExpirationTime }) =>
                  ExpirationTime === null ? 'never' : <Moment at={Date.parse(ExpirationTime)} />,
              },
              {
                name: 'Change',
                show: (token) => (
                  <Action
                    needs={CHANGE_ACCESS}
                    consequence={`Anyone who uses "${token.Name || token.AccessorID}" loses access.`}
                    run={async () => {
                      await client.delete('/v1/acl/token/{accessor}', { accessor: token.AccessorID });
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
        <form class="filters" onSubmit={(event) => event.preventDefault()}>
          {field('Name', 'name')}
          {accessor === '' ? (
            <>
              <label>
                Type{' '}
                <select
                  value={type}
                  onChange={({ currentTarget }) =>
                    setDraft({ ...draft, type: currentTarget.value as Draft['type'], policies: '', roles: '' })
                  }
                >
                  <option>client</option>
                  <option>management</option>
                </select>
              </label>
              {field('TTL, such as 8h', 'validFor')}
            </>
          ) : null}
          {isManagement ? (
            <span>Management tokens have full access.</span>
          ) : (
            <>
              {field('Policies, separated by commas', 'policies')}
              {field('Roles', 'roles')}
            </>
          )}
          <Action run={save} isDisabled={!isManagement && policies === '' && roles === ''}>
            {accessor === '' ? 'Create a token' : 'Save the token'}
          </Action>
          {accessor === '' ? null : (
            <button type="button" onClick={() => setDraft(EMPTY)}>
              Cancel
            </button>
          )}
        </form>
      ) : null}
    </section>
  );
}
