import type { ACLRole } from '@steppe/api';
import { ifUnchanged } from '@steppe/api/internal';
import { Users } from 'lucide-preact';
import { client } from '../../data/client.js';
import { useLive } from '../../data/use-live.js';
import { useQuery } from '../../data/use-query.js';
import { Action } from '../../parts/action.js';
import { Card } from '../../parts/card.js';
import { DataTable, type Column } from '../../parts/data-table.js';
import { Edited, type Opened } from '../../parts/editor/edited.js';
import { useEditor } from '../../parts/editor/use-editor.js';
import { Shown } from '../../parts/shown.js';
import { accessLink, FORM_KEYS } from './access-link.js';
import { Field, FormCard } from './form-parts.js';
import { NameLink, PolicyLinks } from './name-links.js';
import { namesIn } from './names-in.js';

const policiesOf = (role: ACLRole | undefined): readonly string[] => (role?.Policies ?? []).map(({ Name }) => Name);

function RoleForm({ from, isDeleted, close }: Opened<ACLRole> & { readonly close: () => void }) {
  const isNew = from === undefined;
  const stored = {
    name: from?.Name ?? '',
    description: from?.Description ?? '',
    policies: policiesOf(from).join(', '),
  };
  const editor = useEditor({ kind: 'role', stored, isNew, isDeleted, queryKeys: FORM_KEYS });
  const { name, description, policies } = editor.values;
  const write = async (): Promise<string> => {
    const role = { Name: name, Description: description, Policies: namesIn(policies).map((Name) => ({ Name })) };
    if (isNew) await client.put('/v1/acl/role', {}, role);
    else await client.put('/v1/acl/role/{id}', { id: from.ID, ...ifUnchanged(from) }, { ...role, ID: from.ID });
    return 'Role saved.';
  };
  return (
    <FormCard
      title={isNew ? 'New role' : `Edit role "${from.Name}"`}
      action={isNew ? 'Create role' : 'Save role'}
      isComplete={name !== '' && namesIn(policies).length > 0}
      {...{ editor, write, close }}
    >
      <div class="access-fields">
        <Field label="Name" value={name} onInput={editor.set('name')} />
        <Field label="Description" value={description} onInput={editor.set('description')} />
        <Field label="Policies" hint="Separated by commas" value={policies} onInput={editor.set('policies')} />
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
  const chosen = useLive(isManager && edited !== undefined ? '/v1/acl/role/{id}' : undefined, { id: edited ?? '' });
  const close = (): void => change({ role: '', new: '' });
  return (
    <>
      {!isManager ? null : added === 'role' ? (
        <RoleForm close={close} />
      ) : edited === undefined ? null : (
        <Edited key={edited} live={chosen}>
          {(opened) => <RoleForm {...opened} close={close} />}
        </Edited>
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
