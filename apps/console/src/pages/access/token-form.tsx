import type { ACLToken, ACLTokenListStub } from '@steppe/api';
import { ifUnchanged } from '@steppe/api/internal';
import { client } from '../../data/client.js';
import type { Outcome } from '../../parts/action.js';
import type { Opened } from '../../parts/editor/edited.js';
import { useEditor } from '../../parts/editor/use-editor.js';
import { Facts } from '../../parts/facts.js';
import { FORM_KEYS } from './access-link.js';
import { Field, FormCard, SCOPES, Select } from './form-parts.js';
import { namesIn } from './names-in.js';
import { ttlIn } from './ttl-in.js';

interface TokenFormProps extends Opened<ACLTokenListStub> {
  readonly close: () => void;
  readonly onCreated: (token: ACLToken) => void;
}

const TYPES = [
  ['client', 'client'],
  ['management', 'management'],
] as const;

const valuesOf = (token: ACLTokenListStub | undefined) => ({
  name: token?.Name ?? '',
  type: token?.Type ?? 'client',
  scope: token?.Global ? ('global' as const) : ('local' as const),
  ttl: '',
  policies: (token?.Policies ?? []).join(', '),
  roles: (token?.Roles ?? []).map(({ Name }) => Name).join(', '),
});

/** Creates or changes a token. */
export function TokenForm({ from, isDeleted, close, onCreated }: TokenFormProps) {
  const isNew = from === undefined;
  const editor = useEditor({ kind: 'token', stored: valuesOf(from), isNew, isDeleted, queryKeys: FORM_KEYS });
  const { name, type, scope, ttl, policies, roles } = editor.values;
  const isClient = type === 'client';
  const write = async (): Promise<Outcome> => {
    const Policies = isClient ? namesIn(policies) : [];
    const known = new Set((await client.get('/v1/acl/policies')).map(({ Name }) => Name));
    const warnings = Policies.filter((each) => !known.has(each))
      .map((each) => `There is no policy "${each}". It grants nothing until it exists.`)
      .join('\n');
    const Roles = isClient ? namesIn(roles).map((Name) => ({ Name })) : [];
    const token = { Name: name, Type: type, Global: scope === 'global', Policies, Roles };
    if (isNew) {
      const expiry = ttl.trim() === '' ? {} : { ExpirationTTL: ttlIn(ttl) };
      onCreated(await client.put('/v1/acl/token', {}, { ...token, ...expiry }));
      return warnings === '' ? undefined : { text: 'Token created.', warnings };
    }
    const { AccessorID } = from;
    // An update must repeat the TTL, which the list of tokens lacks.
    const { ExpirationTTL, ExpirationTime } = await client.get('/v1/acl/token/{accessor}', { accessor: AccessorID });
    const changed = { ...token, AccessorID, ExpirationTTL, ExpirationTime };
    await client.put('/v1/acl/token/{accessor}', { accessor: AccessorID, ...ifUnchanged(from) }, changed);
    return { text: 'Token saved.', warnings };
  };
  return (
    <FormCard
      title={isNew ? 'New token' : `Edit token "${from.Name || from.AccessorID}"`}
      action={isNew ? 'Create token' : 'Save token'}
      isComplete={!isClient || namesIn(`${policies},${roles}`).length > 0}
      {...{ editor, write, close }}
    >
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
        <Field label="Name" value={name} onInput={editor.set('name')} />
        {from === undefined ? (
          <>
            <Select label="Type" options={TYPES} value={type} onChange={editor.set('type')} />
            <Select label="Scope" options={SCOPES} value={scope} onChange={editor.set('scope')} />
            <Field
              label="TTL"
              placeholder="No expiry"
              hint="A duration, such as 8h"
              value={ttl}
              onInput={editor.set('ttl')}
            />
          </>
        ) : null}
      </div>
      {isClient ? (
        <div class="access-fields">
          <Field label="Policies" hint="Separated by commas" value={policies} onInput={editor.set('policies')} />
          <Field
            label="Roles"
            hint="A client token needs at least one policy or role"
            value={roles}
            onInput={editor.set('roles')}
          />
        </div>
      ) : (
        <p class="note">A management token has full access.</p>
      )}
    </FormCard>
  );
}
