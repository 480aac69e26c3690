import type { ACLToken, ACLTokenListStub } from '@steppe/api';
import { KeyRound } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { client } from '../../data/client.js';
import { contains } from '../../data/filter.js';
import { useLeaveGuard } from '../../data/leave-guard.js';
import type { Live } from '../../data/live-query.js';
import { useOwnToken } from '../../data/use-identity.js';
import { useLive } from '../../data/use-live.js';
import { useQuery } from '../../data/use-query.js';
import { Action } from '../../parts/action.js';
import { Callout } from '../../parts/callout.js';
import { Card } from '../../parts/card.js';
import { CopyButton } from '../../parts/copy-button.js';
import { DataTable } from '../../parts/data-table.js';
import { Edited } from '../../parts/editor/edited.js';
import { Empty } from '../../parts/empty.js';
import { Facts } from '../../parts/facts.js';
import { Label } from '../../parts/label.js';
import { Moment } from '../../parts/moment.js';
import { Paging } from '../../parts/paging.js';
import { Shown } from '../../parts/shown.js';
import { accessLink } from './access-link.js';
import { NameLink, PolicyLinks, RoleLinks } from './name-links.js';
import { TokenForm } from './token-form.js';

const PAGE_SIZE = 100;
const nameOf = ({ Name, AccessorID }: Pick<ACLToken, 'Name' | 'AccessorID'>): string => Name || AccessorID;
const scopeOf = ({ Global }: Pick<ACLToken, 'Global'>): string => (Global ? 'global' : 'local');

export function Expiry({ of: { ExpirationTime } }: { readonly of: Pick<ACLToken, 'ExpirationTime'> }) {
  if (ExpirationTime === null) return <>never</>;
  const at = Date.parse(ExpirationTime);
  return at <= Date.now() ? <Label status="expired" tone="neutral" /> : <Moment at={at} />;
}

/** All tokens, or the user's own one if it may not list them. */
export function Tokens() {
  const self = useOwnToken();
  if (self?.Type === 'management') return <AllTokens key={self.AccessorID} own={self.AccessorID} />;
  if (self === undefined) {
    return (
      <Card title="Your token">
        <Empty icon={KeyRound} title="You are not signed in.">
          <p>You have the permissions of the anonymous policy.</p>
        </Empty>
      </Card>
    );
  }
  return (
    <>
      <Card title="Your token">
        <Facts
          of={[
            ['Name', self.Name || '–'],
            ['Accessor ID', <code key="id">{self.AccessorID}</code>],
            ['Scope', scopeOf(self)],
            ['Policies', <PolicyLinks key="policies" names={self.Policies} />],
            ['Roles', <RoleLinks key="roles" roles={self.Roles} />],
            ['Created', <Moment key="created" at={Date.parse(self.CreateTime)} />],
          ]}
        />
      </Card>
      <p class="access-note">Only a management token can list and create tokens.</p>
    </>
  );
}

/** The form reads its token from the list, because each read of a single token reveals its secret. */
function onlyToken({ value, ...live }: Live<readonly ACLTokenListStub[]>): Live<ACLTokenListStub> {
  if (value?.length === 0)
    return { value: undefined, status: 404, problem: 'There is no token with this accessor ID.' };
  return { ...live, value: value?.[0] };
}

/** @param own - accessor ID of the user's token */
function AllTokens({ own }: { readonly own: string }) {
  const [{ token: edited, new: added, text = '', from = '' }, change] = useQuery();
  const [created, setCreated] = useState<readonly ACLToken[]>([]);
  useLeaveGuard(
    created.length === 0 ? undefined : 'The console does not show the secret ID of a new token again. Leave anyway?',
  );
  const tokens = useLive('/v1/acl/tokens', {
    per_page: PAGE_SIZE,
    ...(text === '' ? {} : { filter: contains('Name', text) }),
    ...(from === '' ? {} : { next_token: from }),
  });
  const chosen = useLive(edited === undefined ? undefined : '/v1/acl/tokens', { prefix: edited ?? '', per_page: 1 });
  const roles = useLive('/v1/acl/roles');
  const roleNames = new Map(roles.value?.map(({ ID, Name }) => [ID, Name]));
  /** The list has only the IDs of roles, also of deleted ones. */
  const withRoles = (token: ACLTokenListStub): ACLTokenListStub => ({
    ...token,
    Roles: (token.Roles ?? []).flatMap(({ ID }) => {
      const Name = roleNames.get(ID);
      return Name === undefined ? [] : [{ ID, Name }];
    }),
  });
  const form = {
    close: () => change({ token: '', new: '' }),
    onCreated: (token: ACLToken) => setCreated([...created, token]),
  };
  return (
    <>
      {created.map((token) => (
        <Callout key={token.AccessorID} tone="success" isAlert title={`Token "${nameOf(token)}" created`}>
          <p>Copy its secret ID now. The console does not show it again.</p>
          <div class="actions new-secret">
            <code>{token.SecretID}</code>
            <CopyButton text={token.SecretID} what="the secret ID" />
            <button onClick={() => setCreated(created.filter((each) => each !== token))}>Done</button>
          </div>
        </Callout>
      ))}
      {added === 'token' ? (
        <TokenForm {...form} />
      ) : edited === undefined ? null : (
        <Edited key={edited} live={onlyToken(chosen)}>
          {(opened) => (
            <Shown live={roles}>{() => <TokenForm {...opened} from={withRoles(opened.from)} {...form} />}</Shown>
          )}
        </Edited>
      )}
      <Card
        title="Tokens"
        actions={
          <input
            type="search"
            aria-label="Filter tokens"
            placeholder="Filter by name"
            value={text}
            onInput={({ currentTarget }) => change({ text: currentTarget.value, from: '' }, { replace: true })}
          />
        }
      >
        <Shown live={tokens}>
          {(rows) => (
            <DataTable<ACLTokenListStub>
              caption="Tokens"
              nothing={text === '' ? 'There are no more tokens.' : 'No token matches this filter.'}
              rows={rows.map(withRoles)}
              keyOf={({ AccessorID }) => AccessorID}
              columns={[
                {
                  name: 'Name',
                  by: nameOf,
                  show: (token) => (
                    <>
                      <NameLink name={nameOf(token)} href={accessLink('token', token.AccessorID)} />
                      {token.AccessorID === own ? <span class="count">you</span> : null}
                    </>
                  ),
                },
                {
                  name: 'Accessor ID',
                  isMinor: true,
                  show: ({ AccessorID }) => <code title={AccessorID}>{AccessorID.slice(0, 8)}</code>,
                },
                { name: 'Type', by: ({ Type }) => Type, show: ({ Type }) => Type },
                { name: 'Scope', by: scopeOf, show: scopeOf, isMinor: true },
                { name: 'Policies', show: ({ Policies }) => <PolicyLinks names={Policies} /> },
                { name: 'Roles', show: ({ Roles }) => <RoleLinks roles={Roles} /> },
                {
                  name: 'Created',
                  isMinor: true,
                  by: ({ CreateTime }) => -Date.parse(CreateTime),
                  show: ({ CreateTime }) => <Moment at={Date.parse(CreateTime)} />,
                },
                { name: 'Expires', show: (token) => <Expiry of={token} /> },
                {
                  name: 'Actions',
                  isNumber: true,
                  show: (token) => (
                    <Action
                      kind="destructive"
                      consequence={`Anyone who uses the token "${nameOf(token)}" loses access.${token.AccessorID === own ? ' You are signed in with it.' : ''}`}
                      run={async () => {
                        await client.delete('/v1/acl/token/{accessor}', { accessor: token.AccessorID });
                        return 'Token deleted.';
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
      </Card>
      <Paging next={tokens.nextToken} />
    </>
  );
}
