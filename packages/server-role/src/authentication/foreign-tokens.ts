import { ANONYMOUS_TOKEN, TokenReference } from '@steppe/acl/internal';
import { isUuid, type AclToken } from '@steppe/domain';
import { roleByName } from '@steppe/region/internal';
import type { StateReader, StateStore } from '@steppe/state';
import { ACL_ROLES } from '@steppe/state/internal';
import { msToNanoseconds, type Secret } from '@steppe/values';
import { AuthenticationCache } from './authentication-cache.js';
import { AuthenticatorChain, type Authenticated, type AuthenticatorChainDeps } from './authenticator-chain.js';
import { isSealed, seal, unseal } from './sealed-references.js';

export interface ForeignTokensDeps extends AuthenticatorChainDeps {
  readonly state: Pick<StateStore, 'snapshot'>;
}

/** Timestamps of the API are 64-bit nanoseconds. */
const LATEST_MS = 9e12;

/** Resolves the tokens of other issuers with the authenticators of extensions. */
export class ForeignTokens {
  readonly #state: ForeignTokensDeps['state'];
  /** `undefined` without authenticators. */
  readonly #cache: AuthenticationCache | undefined;
  /** The resolver caches rights by the identity of a token. */
  readonly #tokens = new WeakMap<Authenticated, { readonly rolesIndex: number; readonly token: AclToken }>();

  constructor(deps: ForeignTokensDeps) {
    const { authenticators, clock, state } = deps;
    this.#state = state;
    this.#cache =
      authenticators.length === 0 ? undefined : new AuthenticationCache({ chain: new AuthenticatorChain(deps), clock });
  }

  /**
   * Describes the principal of a credential as a client token, which is not stored.
   * @returns `undefined` for Steppe's own credentials, and for those that no authenticator knows
   * @throws ACL_TOKEN_MALFORMED, ACL_PERMISSION_DENIED
   */
  tokenOf(secret: Secret): AclToken | undefined | Promise<AclToken | undefined> {
    if (this.#cache === undefined) return undefined;
    const text = isSealed(secret) ? unseal(secret, this.#state.snapshot()) : secret.reveal();
    if (isOwn(text)) return undefined;
    const result = this.#cache.authenticate(text);
    return 'then' in result ? result.then((found) => found && this.#describe(found)) : this.#describe(result);
  }

  /** What a node gets in place of a credential; `undefined` for Steppe's own. */
  referenceTo(secret: Secret): TokenReference | undefined {
    const text = secret.reveal();
    return this.#cache === undefined || isOwn(text) ? undefined : seal(text, this.#state.snapshot());
  }

  #describe(authenticated: Authenticated): AclToken {
    const snapshot = this.#state.snapshot();
    const rolesIndex = snapshot.tableIndex(ACL_ROLES);
    const known = this.#tokens.get(authenticated);
    if (known?.rolesIndex === rolesIndex) return known.token;
    const { name, policies = [], roles = [], expiresAtMs } = authenticated.principal;
    const token: AclToken = {
      ...ANONYMOUS_TOKEN,
      type: 'client',
      // No other accessor ID has a colon.
      accessorId: `${authenticated.authenticator}:${name}`,
      name,
      policies,
      roles: roles.flatMap((role) => linksTo(role, snapshot)),
      expirationTimeNs:
        expiresAtMs === undefined ? undefined : msToNanoseconds(Math.min(Math.max(expiresAtMs, 1), LATEST_MS)),
    };
    this.#tokens.set(authenticated, { rolesIndex, token });
    return token;
  }
}

function linksTo(name: string, reader: StateReader): AclToken['roles'] {
  const role = roleByName(reader, name);
  if (role !== undefined) return [{ id: role.id, name }];
  // An unreadable role has no name. It may be this one and have deny rules, so its placeholder denies everything.
  return [...reader.unreadable(ACL_ROLES).keys()].map((id) => ({ id, name }));
}

/** Decided by form: a secret that is unknown here may be valid in another region, or on a server that is ahead. */
const isOwn = (text: string): boolean =>
  text === '' || isUuid(text) || TokenReference.matches(text) || isWorkloadToken(text);

function isWorkloadToken(text: string): boolean {
  const [, claims = ''] = text.split('.', 2);
  return Buffer.from(claims, 'base64url').includes('"nomad_allocation_id"');
}
