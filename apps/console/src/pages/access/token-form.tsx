import type { ACLToken, ACLTokenListStub } from '@steppe/api';
import { useState } from 'preact/hooks';
import { client } from '../../data/client.js';
import { Action } from '../../parts/action.js';
import { Facts } from '../../parts/facts.js';
import { Field, FormCard } from './form-parts.js';
import { namesIn } from './names-in.js';

interface TokenFormProps {
  /** Absent for a new token. */
  readonly from?: ACLTokenListStub | undefined;
  readonly close: () => void;
  readonly onCreated: (token: ACLToken) => void;
}

/** Creates or changes a token. */
export function TokenForm({ from, close, onCreated }: TokenFormProps) {
  const [name, setName] = useState(from?.Name ?? '');
  const [type, setType] = useState(from?.Type ?? 'client');
  const [isGlobal, setGlobal] = useState(from?.Global ?? false);
  const [ttl, setTtl] = useState('');
  const [policies, setPolicies] = useState((from?.Policies ?? []).join(', '));
  const [roles, setRoles] = useState((from?.Roles ?? []).map(({ Name }) => Name).join(', '));
  const isClient = type === 'client';
  const save = async (): Promise<string | undefined> => {
    const Policies = isClient ? namesIn(policies) : [];
    const known = new Set((await client.get('/v1/acl/policies')).map(({ Name }) => Name));
    const unknown = Policies.find((each) => !known.has(each));
    // Agents accept it, and the token would silently allow less.
    if (unknown !== undefined) throw new Error(`There is no policy "${unknown}".`);
    const Roles = isClient ? namesIn(roles).map((Name) => ({ Name })) : [];
    const token = { Name: name, Type: type, Global: isGlobal, Policies, Roles };
    if (from === undefined) {
      const expiry = ttl.trim() === '' ? {} : { ExpirationTTL: ttl.trim() };
      onCreated(await client.put('/v1/acl/token', {}, { ...token, ...expiry }));
    } else {
      const { AccessorID } = from;
      await client.put('/v1/acl/token/{accessor}', { accessor: AccessorID }, { ...token, AccessorID });
    }
    close();
    return from === undefined ? undefined : 'Token saved.';
  };
  return (
    <FormCard title={from === undefined ? 'New token' : `Edit token "${from.Name || from.AccessorID}"`}>
      {from === undefined ? null : (
        <Facts
          isInline
          of={[
            ['Accessor ID', <code key="id">{from.AccessorID}</code>],
            ['Type', from.Type],
          ]}
        />
      )}
      <div class="access-fields">
        <Field label="Name" value={name} onInput={setName} />
        {from === undefined ? (
          <>
            <label>
              Type
              <select value={type} onChange={({ currentTarget }) => setType(currentTarget.value as ACLToken['Type'])}>
                <option>client</option>
                <option>management</option>
              </select>
            </label>
            <label>
              Scope
              <select
                value={String(isGlobal)}
                onChange={({ currentTarget }) => setGlobal(currentTarget.value === 'true')}
              >
                <option value="false">local: this region</option>
                <option value="true">global: all regions</option>
              </select>
            </label>
            <Field label="TTL" placeholder="No expiry" hint="A duration, such as 8h" value={ttl} onInput={setTtl} />
          </>
        ) : null}
      </div>
      {isClient ? (
        <div class="access-fields">
          <Field label="Policies" hint="Separated by commas" value={policies} onInput={setPolicies} />
          <Field
            label="Roles"
            hint="A client token needs at least one policy or role"
            value={roles}
            onInput={setRoles}
          />
        </div>
      ) : (
        <p class="note">A management token has full access.</p>
      )}
      <div class="actions">
        <Action kind="primary" run={save} isDisabled={isClient && namesIn(`${policies},${roles}`).length === 0}>
          {from === undefined ? 'Create token' : 'Save token'}
        </Action>
        <button type="button" onClick={close}>
          Cancel
        </button>
      </div>
    </FormCard>
  );
}
