import { Plus, ShieldOff } from 'lucide-preact';
import { Link } from 'wouter-preact';
import { token } from '../data/session.js';
import { hasAcl } from '../data/use-allowed.js';
import { useOwnToken } from '../data/use-identity.js';
import { useQuery } from '../data/use-query.js';
import { Empty } from '../parts/empty.js';
import { Loading } from '../parts/loading.js';
import { Page } from '../parts/page.js';
import { ASKED, SIGN_IN } from '../parts/sign-in-link.js';
import { Tabs, useTab } from '../parts/tabs.js';
import { KIND_NAMES, kindOfTab, newAccessLink } from './access/access-link.js';
import { AuthMethods } from './access/auth-methods.js';
import { BindingRules } from './access/binding-rules.js';
import { Explain } from './access/explain.js';
import { Policies } from './access/policies.js';
import { Roles } from './access/roles.js';
import { Expiry, Tokens } from './access/tokens.js';

const TABS = [
  { name: 'tokens', title: 'Tokens' },
  { name: 'policies', title: 'Policies' },
  { name: 'roles', title: 'Roles' },
  { name: 'methods', title: 'Auth methods' },
  { name: 'rules', title: 'Binding rules' },
  { name: 'explain', title: 'Explain' },
];

/** Tokens, what they may do, and how users get them. */
export function Access() {
  const self = useOwnToken();
  const [query] = useQuery();
  const tab = useTab(TABS);
  if (!hasAcl) {
    return (
      <Page title="Access">
        <Empty icon={ShieldOff} title="ACLs are disabled.">
          <p>
            Anyone who can reach an agent has full access. To require tokens, set{' '}
            <code>acl {'{ enabled = true }'}</code> in the configuration of every agent, then run{' '}
            <code>steppe acl bootstrap</code>.
          </p>
        </Empty>
      </Page>
    );
  }
  const isManager = self?.Type === 'management';
  const kind = kindOfTab(tab);
  const isListing = kind !== undefined && query['new'] !== kind && query[kind] === undefined;
  return (
    <Page
      title="Access"
      facts={
        self && [
          ['Signed in as', self.Name || self.AccessorID],
          ['Type', self.Type],
          ['Expires', <Expiry key="expiry" of={self} />],
        ]
      }
      actions={
        <>
          <Link href={SIGN_IN} state={ASKED} class={token() === '' ? 'button primary' : 'button'}>
            {token() === '' ? 'Sign in' : 'Use another token'}
          </Link>
          {isManager && isListing ? (
            <Link href={newAccessLink(kind)} class="button primary">
              <Plus />
              New {KIND_NAMES[kind]}
            </Link>
          ) : null}
        </>
      }
    >
      <Tabs tabs={TABS} />
      {/* What the lists contain depends on the type of the token. */}
      {self === undefined && token() !== '' ? (
        <Loading />
      ) : (
        <div class="stack">
          {tab === 'tokens' ? <Tokens /> : null}
          {tab === 'policies' ? <Policies isManager={isManager} /> : null}
          {tab === 'roles' ? <Roles isManager={isManager} /> : null}
          {tab === 'methods' ? <AuthMethods isManager={isManager} /> : null}
          {tab === 'rules' ? <BindingRules isManager={isManager} /> : null}
          {tab === 'explain' ? <Explain isManager={isManager} /> : null}
        </div>
      )}
    </Page>
  );
}
