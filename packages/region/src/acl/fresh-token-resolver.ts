import type { ResolvedCaller, TokenResolver } from '@steppe/acl';
import type { Leadership, StateStore } from '@steppe/state';
import { isSteppeError, type Secret } from '@steppe/values';

/** Index of a state that has not been read yet. */
const EMPTY_INDEX = 1;

export interface FreshTokenResolverDeps {
  readonly resolver: TokenResolver;
  readonly state: StateStore;
  readonly leadership: Leadership;
}

/**
 * Resolves tokens on a server whose copy of the state may lag. An unknown token is looked up again after the state has
 * caught up, so that a new token works on every server immediately.
 */
export class FreshTokenResolver implements TokenResolver {
  readonly #deps: FreshTokenResolverDeps;
  /** Shared by all waiting callers, so that any number of unknown secrets causes one catch-up at a time. */
  #catchingUp: Promise<void> | undefined;

  constructor(deps: FreshTokenResolverDeps) {
    this.#deps = deps;
  }

  resolve(secret: Secret | undefined): ResolvedCaller | Promise<ResolvedCaller> {
    const { resolver, leadership } = this.#deps;
    try {
      return resolver.resolve(secret);
    } catch (error) {
      if (leadership.isLeader || !isSteppeError(error, 'ACL_PERMISSION_DENIED')) throw error;
      return this.#retryAfterCatchUp(secret, error);
    }
  }

  async #retryAfterCatchUp(secret: Secret | undefined, denial: unknown): Promise<ResolvedCaller> {
    const { state } = this.#deps;
    this.#catchingUp ??= state.catchUp().finally(() => {
      this.#catchingUp = undefined;
    });
    try {
      await this.#catchingUp;
    } catch (error) {
      // Without any state, every token is unknown. Otherwise the original denial stands.
      throw state.snapshot().index <= EMPTY_INDEX ? error : denial;
    }
    return this.#deps.resolver.resolve(secret);
  }
}
