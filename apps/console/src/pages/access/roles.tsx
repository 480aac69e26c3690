import type { ACLRole } from '@steppe/api';
import { Users } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { client } from '../../data/client.js';
import { useLive } from '../../data/use-live.js';
import { useQuery } from '../../data/use-query.js';
import { Action } from '../../parts/action.js';
import { Card } from '../../parts/card.js';
import { DataTable, type Column } from '../../parts/data-table.js';
import { Shown } from '../../parts/shown.js';
import { accessLink } from './access-link.js';
import { Field, FormCard } from './form-parts.js';
import { NameLink, PolicyLinks } from './name-links.js';
import { namesIn } from './names-in.js';

const policiesOf = (role: ACLRole | undefined): readonly string[] => (role?.Policies ?? []).map(({ Name }) => Name);

/** @param from - absent for a new role */
function RoleForm({ from, close }: { readonly from?: ACLRole; readonly close: () => void }) {
  const [name, setName] = useState(from?.Name ?? '');
  const [description, setDescription] = useState(from?.Description ?? '');
  const [policies, setPolicies] = useState(policiesOf(from).join(', '));
  const save = async (): Promise<string> => {
    const role = { Name: name, Description: description, Policies: namesIn(policies).map((Name) => ({ Name })) };
    if (from === undefined) await client.put('/v1/acl/role', {}, role);
    else await client.put('/v1/acl/role/{id}', { id: from.ID }, { ...role, ID: from.ID });
    close();
    return 'Role saved.';
  };
  return (
    <FormCard title={from === undefined ? 'New role' : `Edit role "${from.Name}"`}>
      <div class="access-fields">
        <Field label="Name" value={name} onInput={setName} />
        <Field label="Description" value={description} onInput={setDescription} />
        <Field label="Policies" hint="Separated by commas" value={policies} onInput={setPolicies} />
      </div>
      <div class="actions">
        <Action kind="primary" run={save} isDisabled={name === '' || namesIn(policies).length === 0}>
          {from === undefined ? 'Create role' : 'Save role'}
        </Action>
        <button type="button" onClick={close}>
          Cancel
        </button>
      </div>
    </FormCard>
  );
}

const DELETE: Column<ACLRole> = {
  name: 'Actions',
  isNumber: true,
  show: ({ ID, Name }) => (
    <Action
      kind="destructive"
      consequence={`Tokens with the role "${Name}" lose its permissions.`}
      run={async () => {
        await client.delete('/v1/acl/role/{id}', { id: ID });
        return 'Role deleted.';
      }}
    >
      Delete
    </Action>
  ),
};

/** Roles, which give tokens several policies at once. @param isManager - only management tokens see all, and change them */
export function Roles({ isManager }: { readonly isManager: boolean }) {
  const [{ role: edited, new: added }, change] = useQuery();
  const roles = useLive('/v1/acl/roles');
  const chosen = roles.value?.find(({ ID }) => ID === edited);
  const close = (): void => change({ role: '', new: '' });
  return (
    <>
      {!isManager ? null : added === 'role' ? (
        <RoleForm close={close} />
      ) : chosen === undefined ? null : (
        <RoleForm key={chosen.ID} from={chosen} close={close} />
      )}
      <Card title={isManager ? 'Roles' : 'Your roles'}>
        <Shown live={roles}>
          {(rows) => (
            <DataTable<ACLRole>
              caption="Roles"
              icon={Users}
              nothing={isManager ? 'There are no roles yet.' : 'Your token has no roles.'}
              hint={isManager ? <p>A role gives tokens several policies at once.</p> : undefined}
              rows={rows}
              keyOf={({ ID }) => ID}
              columns={[
                {
                  name: 'Name',
                  by: ({ Name }) => Name,
                  show: ({ ID, Name }) => (isManager ? <NameLink name={Name} href={accessLink('role', ID)} /> : Name),
                },
                { name: 'Policies', show: (role) => <PolicyLinks names={policiesOf(role)} /> },
                { name: 'Description', isProse: true, show: ({ Description }) => Description },
                ...(isManager ? [DELETE] : []),
              ]}
            />
          )}
        </Shown>
      </Card>
      {isManager ? null : <p class="access-note">Only a management token can see and change all roles.</p>}
    </>
  );
}
