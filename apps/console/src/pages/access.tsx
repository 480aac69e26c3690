import { hasAcl } from '../data/use-allowed.js';
import { Page } from '../parts/page.js';
import { Explain } from './access/explain.js';
import { Policies } from './access/policies.js';
import { Roles } from './access/roles.js';
import { SignIn } from './access/sign-in.js';
import { Tokens } from './access/tokens.js';

/** Tokens, policies and roles. */
export function Access() {
  if (!hasAcl) {
    return (
      <Page title="Access">
        <p>
          ACLs are disabled, so anyone who can reach an agent has full access. To enable them, set{' '}
          <code>acl {'{ enabled = true }'}</code> in the agent configuration.
        </p>
      </Page>
    );
  }
  return (
    <Page title="Access">
      <div class="cards">
        <SignIn />
        <Explain />
        <Policies />
        <Roles />
        <Tokens />
      </div>
    </Page>
  );
}
