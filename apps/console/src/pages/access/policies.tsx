import type { ACLPolicy, ACLPolicyListStub } from '@steppe/api';
import { ScrollText } from 'lucide-preact';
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
import { NameLink } from './name-links.js';

const EXAMPLE = 'namespace "default" {\n  policy = "read"\n}';

/** @param from - absent for a new policy */
function PolicyForm({ from, close }: { readonly from?: ACLPolicy; readonly close: () => void }) {
  const [name, setName] = useState(from?.Name ?? '');
  const [description, setDescription] = useState(from?.Description ?? '');
  const [rules, setRules] = useState(from?.Rules ?? EXAMPLE);
  const save = async (): Promise<string> => {
    const others = from === undefined ? await client.get('/v1/acl/policies', { prefix: name }) : [];
    if (others.some(({ Name }) => Name === name)) throw new Error(`There is already a policy "${name}".`);
    const policy = { Name: name, Description: description, Rules: rules, JobACL: from?.JobACL ?? null };
    await client.put('/v1/acl/policy/{name}', { name }, policy);
    close();
    return 'Policy saved.';
  };
  return (
    <FormCard title={from === undefined ? 'New policy' : `Edit policy "${from.Name}"`}>
      <div class="access-fields">
        {from === undefined ? <Field label="Name" value={name} onInput={setName} /> : null}
        <Field label="Description" value={description} onInput={setDescription} />
      </div>
      <label>
        Rules
        <textarea
          rows={10}
          spellcheck={false}
          value={rules}
          onInput={({ currentTarget }) => setRules(currentTarget.value)}
        />
      </label>
      <div class="actions">
        <Action kind="primary" run={save} isDisabled={name === ''}>
          {from === undefined ? 'Create policy' : 'Save policy'}
        </Action>
        <button type="button" onClick={close}>
          Cancel
        </button>
      </div>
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
      ) : edited === undefined ? null : (
        <Shown live={chosen}>
          {(policy) =>
            isManager ? (
              <PolicyForm key={policy.Name} from={policy} close={close} />
            ) : (
              <Card title={`Rules of "${policy.Name}"`} actions={<button onClick={close}>Close</button>}>
                <pre tabIndex={0}>{policy.Rules}</pre>
              </Card>
            )
          }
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
