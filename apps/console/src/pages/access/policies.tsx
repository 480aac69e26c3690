import type { ACLPolicy, ACLPolicyListStub } from '@steppe/api';
import { ifUnchanged } from '@steppe/api/internal';
import { ScrollText } from 'lucide-preact';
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
import { NameLink } from './name-links.js';

const EXAMPLE = 'namespace "default" {\n  policy = "read"\n}';

function PolicyForm({ from, isDeleted, close }: Opened<ACLPolicy> & { readonly close: () => void }) {
  const isNew = from === undefined;
  const stored = { name: from?.Name ?? '', description: from?.Description ?? '', rules: from?.Rules ?? EXAMPLE };
  const editor = useEditor({ kind: 'policy', stored, isNew, isDeleted, isRecreatable: true, queryKeys: FORM_KEYS });
  const { name, description, rules } = editor.values;
  const write = async (): Promise<string> => {
    const policy = { Name: name, Description: description, Rules: rules, JobACL: from?.JobACL ?? null };
    await client.put('/v1/acl/policy/{name}', { name, ...ifUnchanged(isDeleted ? undefined : from) }, policy);
    return 'Policy saved.';
  };
  return (
    <FormCard
      title={isNew ? 'New policy' : `Edit policy "${name}"`}
      action={isNew ? 'Create policy' : 'Save policy'}
      isComplete={name !== ''}
      {...{ editor, write, close }}
    >
      <div class="access-fields">
        {isNew ? <Field label="Name" value={name} onInput={editor.set('name')} /> : null}
        <Field label="Description" value={description} onInput={editor.set('description')} />
      </div>
      <Field label="Rules" rows={10} value={rules} onInput={editor.set('rules')} />
    </FormCard>
  );
}

const COLUMNS: readonly Column<ACLPolicyListStub>[] = [
  {
    name: 'Name',
    by: ({ Name }) => Name,
    show: ({ Name }) => <NameLink name={Name} href={accessLink('policy', Name)} />,
  },
  { name: 'Description', isProse: true, show: ({ Description }) => Description },
];

const DELETE: Column<ACLPolicyListStub> = {
  name: 'Actions',
  isNumber: true,
  show: ({ Name }) => (
    <Action
      kind="destructive"
      consequence={`Tokens and roles with the policy "${Name}" lose its permissions.`}
      run={async () => {
        await client.delete('/v1/acl/policy/{name}', { name: Name });
        return 'Policy deleted.';
      }}
    >
      Delete
    </Action>
  ),
};

/** Policies with their rules. @param isManager - only management tokens see all policies, and change them */
export function Policies({ isManager }: { readonly isManager: boolean }) {
  const [{ policy: edited, new: added }, change] = useQuery();
  const policies = useLive('/v1/acl/policies');
  const chosen = useLive(edited === undefined ? undefined : '/v1/acl/policy/{name}', { name: edited ?? '' });
  const close = (): void => change({ policy: '', new: '' });
  return (
    <>
      {isManager && added === 'policy' ? (
        <PolicyForm close={close} />
      ) : edited === undefined ? null : isManager ? (
        <Edited key={edited} live={chosen}>
          {(opened) => <PolicyForm {...opened} close={close} />}
        </Edited>
      ) : (
        <Shown live={chosen}>
          {(policy) => (
            <Card title={`Rules of "${policy.Name}"`} actions={<button onClick={close}>Close</button>}>
              <pre tabIndex={0}>{policy.Rules}</pre>
            </Card>
          )}
        </Shown>
      )}
      <Card title={isManager ? 'Policies' : 'Your policies'}>
        <Shown live={policies}>
          {(rows) => (
            <DataTable<ACLPolicyListStub>
              caption="Policies"
              icon={ScrollText}
              nothing={isManager ? 'There are no policies yet.' : 'Your token has no policies.'}
              hint={isManager ? <p>A policy grants permissions to the tokens and roles that name it.</p> : undefined}
              rows={rows}
              keyOf={({ Name }) => Name}
              columns={isManager ? [...COLUMNS, DELETE] : COLUMNS}
            />
          )}
        </Shown>
      </Card>
      {isManager ? null : <p class="access-note">Only a management token can see and change all policies.</p>}
    </>
  );
}
