import type { ACLAuthMethodListStub } from '@steppe/api';
import { LogIn } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { Link } from 'wouter-preact';
import { client } from '../../data/client.js';
import { useLive } from '../../data/use-live.js';
import { useQuery } from '../../data/use-query.js';
import { Action } from '../../parts/action.js';
import { Card } from '../../parts/card.js';
import { DataTable, type Column } from '../../parts/data-table.js';
import { Edited } from '../../parts/editor/edited.js';
import { Shown } from '../../parts/shown.js';
import { accessLink, accessListLink, newAccessLink } from './access-link.js';
import { MethodForm } from './method-form.js';
import { NameLink } from './name-links.js';
import { SaveWarnings } from './save-warnings.js';

const DELETE: Column<ACLAuthMethodListStub> = {
  name: 'Actions',
  isNumber: true,
  show: ({ Name }) => (
    <Action
      kind="destructive"
      consequence={`Nobody can sign in with "${Name}" any more, and its binding rules no longer apply. Its tokens are deleted, which signs their users out.`}
      run={async () => {
        await client.delete('/v1/acl/auth-method/{name}', { name: Name });
        return 'Auth method deleted.';
      }}
    >
      Delete
    </Action>
  ),
};

function RulesLink({ method, count }: { readonly method: string; readonly count: number }) {
  const query = `&of=${encodeURIComponent(method)}`;
  if (count === 0) return <Link href={newAccessLink('rule') + query}>None: add a rule</Link>;
  return <Link href={accessListLink('rule') + query}>{count === 1 ? '1 rule' : `${count} rules`}</Link>;
}

/** The ways to log in. @param isManager - only management tokens see their settings, and change them */
export function AuthMethods({ isManager }: { readonly isManager: boolean }) {
  const [{ method: edited, new: added }, change] = useQuery();
  const methods = useLive('/v1/acl/auth-methods');
  const rules = useLive(isManager ? '/v1/acl/binding-rules' : undefined).value;
  const isEditing = isManager && edited !== undefined;
  const chosen = useLive(isEditing ? '/v1/acl/auth-method/{name}' : undefined, { name: edited ?? '' });
  const [warnings, onWarnings] = useState<readonly string[]>([]);
  const form = { close: () => change({ method: '', new: '' }), onWarnings };
  const ruleCount: Column<ACLAuthMethodListStub> = {
    name: 'Binding rules',
    show: ({ Name }) =>
      rules && <RulesLink method={Name} count={rules.filter(({ AuthMethod }) => AuthMethod === Name).length} />,
  };
  return (
    <>
      <SaveWarnings warnings={warnings} />
      {isManager && added === 'method' ? (
        <MethodForm {...form} />
      ) : isEditing ? (
        <Edited key={edited} live={chosen}>
          {(opened) => <MethodForm {...opened} {...form} />}
        </Edited>
      ) : null}
      <Card title="Auth methods">
        <Shown live={methods}>
          {(rows) => (
            <DataTable<ACLAuthMethodListStub>
              caption="Auth methods"
              icon={LogIn}
              nothing="There are no auth methods yet."
              hint={<p>With one, people sign in at your identity provider (OIDC), and programs with a JWT.</p>}
              rows={rows}
              keyOf={({ Name }) => Name}
              columns={[
                {
                  name: 'Name',
                  by: ({ Name }) => Name,
                  show: ({ Name, Default }) => (
                    <>
                      {isManager ? <NameLink name={Name} href={accessLink('method', Name)} /> : Name}
                      {Default ? <span class="count">default</span> : null}
                    </>
                  ),
                },
                { name: 'Type', by: ({ Type }) => Type, show: ({ Type }) => Type },
                ...(isManager ? [ruleCount, DELETE] : []),
              ]}
            />
          )}
        </Shown>
      </Card>
      {isManager ? null : <p class="access-note">Only a management token can see and change their settings.</p>}
    </>
  );
}
