import { isUuid } from '@steppe/domain';
import type { Secret } from '@steppe/values';
import { DENY_ALL_ACL } from '../decision/special-acls.js';
import { tokenNotFound } from '../errors.js';
import { ANONYMOUS_TOKEN, callerOfToken, DISABLED_CALLER, type ResolvedCaller } from './caller.js';
import { notAToken } from './signed-token.js';
import type { TokenResolver, TokenResolverOptions } from './token-resolver.js';

const NOBODY = callerOfToken(ANONYMOUS_TOKEN, DENY_ALL_ACL);

/**
 * Resolves secrets on an agent that stores no tokens. With ACLs off, every caller has all rights and tokens are ignored.
 * With ACLs on, anonymous callers have no rights and every secret is unknown.
 */
export class StorelessTokenResolver implements TokenResolver {
  readonly #options: TokenResolverOptions;

  constructor(options: TokenResolverOptions) {
    this.#options = options;
  }

  resolve(secret: Secret | undefined): ResolvedCaller {
    if (!this.#options.aclEnabled) return DISABLED_CALLER;
    if (secret === undefined || secret.isEmpty) return NOBODY;
    throw isUuid(secret.reveal()) ? tokenNotFound() : notAToken();
  }
}
