import { prepareToken, type TokenLimits } from '@steppe/acl';
import { isExpired, newAclId } from '@steppe/acl/internal';
import { decodeAclToken, type AclToken } from '@steppe/domain';
import type { AuthMethod } from '@steppe/domain/internal';
import type { Clock, Logger } from '@steppe/runtime';
import { rateLimitedLogger } from '@steppe/runtime/internal';
import type { Indexed, StateReader, StateStore, StateTransaction } from '@steppe/state';
import { ACL_POLICIES, ACL_ROLES, ACL_TOKENS, AUTH_METHODS, BINDING_RULES } from '@steppe/state/internal';
import { goQuote } from '@steppe/values';
import { nowNs } from '../acl/acl-clock.js';
import { roleByName } from '../acl/acl-roles.js';
import { isSecretTaken, withRoleNames } from '../acl/acl-tokens.js';
import { regionError } from '../errors.js';
import type { Bindings } from './bind-claims.js';
import type { Claims } from './mapped-claims.js';
import { openMethod } from './method-secrets.js';

interface LoginTokensOptions extends Pick<TokenLimits, 'maxTtlNs'> {
  /** Whether this region owns the global tokens. */
  readonly isAuthoritative: boolean;
  /** `acl.max_logins_per_subject`. */
  readonly maxPerSubject: number;
}

interface LoginTokensDeps {
  readonly state: StateStore;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** One JWT can be used many times, which must not fill the state. */
const MAX_TOKENS = 100_000;
/** An identity provider with many subjects must leave room for the other methods. */
const MAX_PER_METHOD = MAX_TOKENS / 2;

/** The limit of OpenID Connect. */
const MAX_SUBJECT_LENGTH = 255;

/** Empty if a JWT names none. */
export const subjectOf = ({ sub }: Claims): string =>
  typeof sub === 'string' || typeof sub === 'number' ? `${sub}`.slice(0, MAX_SUBJECT_LENGTH) : '';

/** Reads auth methods for logins, and turns verified claims into ACL tokens. */
export class LoginTokens {
  readonly #options: LoginTokensOptions;
  readonly #deps: LoginTokensDeps;

  constructor(options: LoginTokensOptions, deps: LoginTokensDeps) {
    this.#options = options;
    this.#deps = { ...deps, logger: rateLimitedLogger(deps.logger, deps.clock) };
  }

  /** Whether a method issues global tokens, so that the authoritative region must handle its logins. */
  isGlobal(name: string): boolean {
    return this.#deps.state.snapshot().get(AUTH_METHODS, name)?.tokenLocality === 'global';
  }

  /** A method **with its secrets**. Its `hash` changes with every change to it. @throws ACL_AUTH_METHOD_UNREADABLE */
  method(name: string): AuthMethod | undefined {
    const reader = this.#deps.state.snapshot();
    const row = reader.get(AUTH_METHODS, name);
    return row && openMethod(reader, row);
  }

  /**
   * Stores a token with what the current rules grant, unless the method has changed since it verified the claims.
   * @throws ACL_AUTH_METHOD_CHANGED, ACL_NO_BINDINGS, ACL_BINDING_FAILED, ACL_TOO_MANY_LOGINS, ACL_TOO_MANY_TOKENS,
   * and what a transaction throws
   */
  async issue(method: AuthMethod, claims: Claims): Promise<Indexed<AclToken>> {
    const { bindClaims, tokenName } = await import('./bind-claims.js');
    const { state, clock, logger } = this.#deps;
    const { maxTtlNs, isAuthoritative } = this.#options;
    const isGlobal = method.tokenLocality === 'global';
    const { index, value } = await state.transact((tx) => {
      // The login was routed before the method became global, and replication would delete its token.
      const isMisrouted = isGlobal && !isAuthoritative;
      if (tx.get(AUTH_METHODS, method.name)?.hash !== method.hash || isMisrouted) {
        throw regionError('ACL_AUTH_METHOD_CHANGED', method.name);
      }
      const bindings = bindClaims(method, [...tx.find(BINDING_RULES, 'method', method.name)], claims);
      const rights = rightsOf(tx, bindings);
      if (rights === undefined) return { bindings, token: undefined };
      const login = { method: method.name, subject: subjectOf(claims) };
      this.#makeRoom(tx, login.method, login.subject);
      // The limit may be lower than where and when the method was written.
      const expirationTtlNs = method.maxTokenTtlNs < maxTtlNs ? method.maxTokenTtlNs : maxTtlNs;
      const name = tokenName(method, bindings.claims);
      const { token } = prepareToken(
        { ...decodeAclToken({}), ...rights, name, isGlobal, expirationTtlNs },
        { minTtlNs: 0n, maxTtlNs },
        {
          existing: undefined,
          findRole: ({ id }) => tx.get(ACL_ROLES, id),
          isSecretTaken: (secret) => isSecretTaken(tx, secret),
          nowNs: nowNs(clock),
          newId: newAclId,
        },
      );
      // Only role ids are stored, because role names may change.
      tx.put(ACL_TOKENS, { ...token, login, roles: rights.roles });
      return { bindings, token: withRoleNames(tx, token) };
    });
    const { bindings, token } = value;
    if (method.config.verboseLogging) logger.info('binding rules evaluated', described(method, bindings));
    if (token === undefined) throw regionError('ACL_NO_BINDINGS');
    return { index, value: { ...token, createIndex: index, modifyIndex: index } };
  }

  /** Checks the limits for one more token. At its limit, a subject's new token replaces an expired one. */
  #makeRoom(tx: StateTransaction, method: string, subject: string): void {
    const { maxPerSubject } = this.#options;
    const own = [...tx.find(ACL_TOKENS, 'subject', JSON.stringify([method, subject]))];
    const now = nowNs(this.#deps.clock);
    const expired = own.filter((token) => isExpired(token, now));
    if (own.length - expired.length >= maxPerSubject) {
      throw regionError(
        'ACL_TOO_MANY_LOGINS',
        `subject ${goQuote(subject)}`,
        `${maxPerSubject} tokens (acl.max_logins_per_subject)`,
      );
    }
    if (own.length >= maxPerSubject && expired[0] !== undefined) tx.delete(ACL_TOKENS, expired[0].accessorId);
    const total = tx.count(ACL_TOKENS);
    if (total >= MAX_TOKENS) throw regionError('ACL_TOO_MANY_TOKENS', MAX_TOKENS);
    if (total >= MAX_PER_METHOD && [...tx.find(ACL_TOKENS, 'method', method)].length >= MAX_PER_METHOD) {
      throw regionError('ACL_TOO_MANY_LOGINS', `auth method ${goQuote(method)}`, `${MAX_PER_METHOD} tokens`);
    }
  }
}

/** `undefined` if the rules grant nothing that exists. */
function rightsOf(
  reader: StateReader,
  { decisions }: Bindings,
): Pick<AclToken, 'type' | 'policies' | 'roles'> | undefined {
  const names = (type: string): readonly string[] =>
    [
      ...new Set(decisions.flatMap(({ rule, name }) => (rule.bindType === type && name !== undefined ? [name] : []))),
    ].toSorted();
  if (names('management').length > 0) return { type: 'management', policies: [], roles: [] };
  const policies = names('policy').filter((name) => reader.get(ACL_POLICIES, name) !== undefined);
  const roles = names('role').flatMap((name) => roleByName(reader, name) ?? []);
  if (policies.length + roles.length === 0) return undefined;
  return { type: 'client', policies, roles: roles.map(({ id }) => ({ id, name: '' })) };
}

/** Only mapped claims are logged; others may hold credentials. */
const described = ({ name }: AuthMethod, { claims, decisions }: Bindings) => ({
  auth_method: name,
  value: JSON.stringify(Object.fromEntries(claims.value)),
  list: JSON.stringify(Object.fromEntries(claims.list)),
  matched: decisions.flatMap(({ rule, name: bound }) =>
    bound === undefined ? [] : [`${rule.id} ${rule.bindType} ${bound}`.trimEnd()],
  ),
  unmatched: decisions.filter(({ name: bound }) => bound === undefined).length,
});
